// SPDX-License-Identifier: Apache-2.0

package site

import (
	"fmt"
	"strconv"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// node is a simulated site. Its instances are one server, which obeys the stored role after a delay.
type node struct {
	c     *mysqlv1.MySQLCluster
	other *node
	// executed is the data, and uuid numbers the server.
	executed gtid.Set
	uuid     int
	writable bool
	// sent has every state that this site or an earlier object in its place has published, and received is one of the
	// other's.
	sent     []State
	received *State
	xa       bool
	// delayed is true if the site applies nothing until it is to be promoted.
	delayed bool
	backup  *mysqlv1.MySQLBackup
}

type world struct {
	now        time.Time
	east, west *node
	acked      gtid.Set
	serial     int
	cut        bool
	// archived is true if each site can read all transactions of the other, even while the link is cut.
	archived bool
	// bug alters the facts.
	bug func(*node, *Facts)
}

func newWorld() *world {
	w := &world{now: time.Unix(1e9, 0), east: &node{uuid: 1, writable: true}, west: &node{uuid: 2}}
	w.east.other, w.west.other = w.west, w.east
	for _, names := range [][2]string{{"east", "west"}, {"west", "east"}} {
		w.create(w.node(names[0]), &mysqlv1.SitesSpec{
			Group: "orders", Self: names[0], Primary: term("east", 1), Peers: []mysqlv1.SitePeer{{Name: names[1], Stream: &mysqlv1.SiteStream{}}},
		})
	}
	w.east.c.Status.HA.Following = false
	w.write(w.east)
	w.west.executed = w.east.executed
	return w
}

func term(name string, number int64) mysqlv1.SiteTerm {
	return mysqlv1.SiteTerm{Site: name, Term: number}
}

func (w *world) node(name string) *node {
	return map[string]*node{"east": w.east, "west": w.west}[name]
}

func (w *world) random() string {
	w.serial++
	return strconv.Itoa(w.serial)
}

// create puts a new object over the site's volumes. Its server keeps running.
func (w *world) create(n *node, sites *mysqlv1.SitesSpec) {
	n.c = &mysqlv1.MySQLCluster{
		Name: "db", UID: types.UID(w.random()), Spec: mysqlv1.MySQLClusterSpec{Version: "9.7.4", Sites: sites},
		Status: mysqlv1.MySQLClusterStatus{HA: &mysqlv1.HAStatus{ClusterUID: sites.Self, Bootstrapped: true, Following: true}},
	}
}

func (n *node) next() gtid.Set {
	uuid := fmt.Sprintf("%08d-0000-0000-0000-000000000000", n.uuid)
	return gtid.MustParse(fmt.Sprint(uuid, ":", n.executed.Count()-n.executed.Without(uuid).Count()+1))
}

func (w *world) write(n *node) {
	if n.writable {
		n.executed, w.acked = n.executed.Union(n.next()), w.acked.Union(n.next())
	}
}

func (n *node) hibernated() bool { return n.c.Status.ScalingStep() == mysqlv1.ScalingHibernated }

func (n *node) hibernate() {
	n.c.Spec.Hibernate, n.c.Status.Scaling, n.writable = true, &mysqlv1.ScalingStatus{Step: mysqlv1.ScalingHibernated}, false
}

func (n *node) wake() {
	if n.hibernated() {
		n.c.Spec.Hibernate, n.c.Status.Scaling.Step = false, mysqlv1.ScalingWaking
	}
}

// obey stands in for the cluster controller, which also ends the waking.
func (n *node) obey() {
	if n.hibernated() {
		return
	}
	n.c.Status.HA.Following, n.writable = MustFollow(n.c), !MustFollow(n.c)
	if !SuspensionPending(n.c) {
		n.c.Status.Scaling = nil
	}
}

func (w *world) state(n *node) State {
	s := StateOf(n.c)
	s.Time, s.Executed = w.now, new(n.executed)
	switch peer := n.received; {
	case n.hibernated() || s.Timeline == "":
		s.Executed = nil
	case peer == nil:
	case s.Leads():
		s.Diverged = peer.Data().Subtract(n.executed)
	case Follows(s, *peer):
		s.Transport, s.LagSeconds = ByStream, new(int64(0))
	}
	return s
}

func (w *world) publish(n *node) {
	if n.c.Status.Sites != nil {
		n.sent = append(n.sent, w.state(n))
	}
}

// receive takes the state that was published age states ago.
func (w *world) receive(n *node, age int) {
	if sent := n.other.sent; len(sent) > 0 && !w.cut {
		n.received = new(sent[max(0, len(sent)-1-age)])
	}
}

// readsArchive stands in for the agent.
func (w *world) readsArchive(n *node) bool {
	if !w.archived {
		return false
	}
	source := Source{Self: w.state(n), Peer: ptr.Deref(n.received, State{}), PeerName: n.other.c.Spec.Sites.Self}
	source.Found = ChooseTimeline(n.executed, []Archived{{n.other.c.Status.HA.ClusterUID, n.other.executed}}).Timeline
	return source.Timeline() == n.other.c.Status.HA.ClusterUID
}

func (w *world) drained(n *node) bool {
	if w.readsArchive(n) {
		return n.executed.Contains(n.other.executed)
	}
	return w.cut || n.other.hibernated()
}

func (w *world) replicate(n *node) {
	if n.writable || n.hibernated() || n.c.Status.Sites == nil || n.delayed && !StateOf(n.c).CatchesUp() {
		return
	}
	if !w.cut && w.state(n).Transport != "" || w.readsArchive(n) {
		n.executed = n.executed.Union(n.other.executed)
	}
}

func (w *world) reconcile(n *node) {
	f := Facts{Now: w.now, Random: w.random(), Closed: n.c.Status.HA.Following && !n.writable, Backup: n.backup}
	if n.c.Status.Sites != nil {
		f.Report = Report{Measured: w.state(n).Measured, PreparedXA: n.xa, Drained: w.drained(n)}
	}
	if n.received != nil {
		f.Report.Peer = new(*n.received)
	}
	if w.cut || n.received == nil {
		f.Report.Silence = "no route"
	} else if w.bug != nil && n.c.Status.Sites != nil {
		w.bug(n, &f)
	}
	n.c.Status = Advance(n.c, f)
}

// round lets a site do everything once.
func (w *world) round(n *node) {
	w.now = w.now.Add(100 * time.Millisecond)
	w.receive(n, 0)
	w.reconcile(n)
	n.obey()
	w.replicate(n)
	w.publish(n)
}

func (w *world) settle() *world {
	for range 12 {
		w.round(w.east)
		w.round(w.west)
	}
	return w
}

func (w *world) commit(primary mysqlv1.SiteTerm) {
	w.east.c.Spec.Sites.Primary, w.west.c.Spec.Sites.Primary = primary, primary
}

func (n *node) force(number int64, before string) {
	sites := n.c.Spec.Sites
	sites.Primary, sites.Force = term(sites.Self, number), &mysqlv1.SiteForce{Term: number, BeforeGTID: before}
}

// forceOther gives a site the spec with which the other one is forced.
func (n *node) forceOther(number int64) {
	n.c.Spec.Sites.Primary, n.c.Spec.Sites.Force = term(n.other.c.Spec.Sites.Self, number), &mysqlv1.SiteForce{Term: number}
}
