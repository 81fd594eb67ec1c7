// SPDX-License-Identifier: Apache-2.0

package lifecycletest

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/operation"
	"github.com/keelson-dev/mysql-operator/internal/controller/liveimport"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/control"
	sites "github.com/keelson-dev/mysql-operator/internal/follow/site"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// This file drives packages liveimport and site, and plays their agents and the server at the other end.

// here is the site of the simulated cluster, and there the other one.
const here, there = "here", "there"

// remote is the source of an import, or the other site.
type remote struct {
	// cluster is nil for a source.
	cluster  *mysqlv1.MySQLCluster
	writable bool
	// acknowledged counts the writes to one table at either end. ours and theirs are how many each end has.
	acknowledged, ours, theirs int
	// cut is true while the two cannot reach each other.
	cut bool
	// fenced is true while the user keeps all clients from the cluster, for a forced promotion of the other site.
	fenced bool
	// received is the last state that each site has of the other.
	received map[string]*sites.State
}

// newConnectedWorld returns a cluster that imports, is a primary site or is a standby.
func newConnectedWorld(seed uint64, planted bug) *world {
	w := newWorld(seed, planted)
	w.remote = &remote{acknowledged: 1, ours: 1, theirs: 1, received: map[string]*sites.State{}}
	c, primary := w.cluster, []string{"", here, here, there}[w.rng.IntN(4)]
	c.UID, c.Status.Autopilot = here, &mysqlv1.AutopilotStatus{Indexes: &mysqlv1.IndexesStatus{}}
	w.ha().Following, w.remote.writable = primary != here, primary != here
	if primary == "" {
		c.Spec.Import, c.Status.Import = &mysqlv1.ImportSpec{Phase: mysqlv1.ImportFollow}, &mysqlv1.ImportStatus{Step: mysqlv1.ImportFollowing}
		return w
	}
	spec := func(self, peer string) *mysqlv1.SitesSpec {
		return &mysqlv1.SitesSpec{Self: self, Primary: mysqlv1.SiteTerm{Site: primary, Term: 1}, Peers: []mysqlv1.SitePeer{{Name: peer}}}
	}
	c.Spec.Sites = spec(here, there)
	w.remote.cluster = &mysqlv1.MySQLCluster{
		UID: there, Spec: mysqlv1.MySQLClusterSpec{Sites: spec(there, here)},
		Status: mysqlv1.MySQLClusterStatus{HA: &mysqlv1.HAStatus{ClusterUID: there, Bootstrapped: true, Following: primary == here}},
	}
	for _, joining := range []*mysqlv1.MySQLCluster{c, w.remote.cluster} {
		joining.Status = sites.Advance(joining, sites.Facts{Now: w.now})
	}
	for range 3 {
		w.reconcileSite()
		w.runOtherSite()
	}
	return w
}

func (w *world) writable() bool { return w.serving() && !w.ha().Following && !w.remote.fenced }

// obeyRole stands in for the planner, which needs a working primary to end following.
func (w *world) obeyRole() {
	step := w.cluster.Status.ImportStep()
	follows := sites.MustFollow(w.cluster) || step != "" && step != mysqlv1.ImportOpening && step != mysqlv1.ImportDone
	w.ha().Following = follows || w.ha().Following && !w.serving()
}

// runRemote replicates, and then writes at each end that accepts it.
func (w *world) runRemote() {
	r := w.remote
	if !r.cut && w.serving() {
		r.ours, r.theirs = max(r.ours, r.theirs), max(r.ours, r.theirs)
	}
	write := func(end string, has *int) {
		if *has != r.acknowledged {
			w.failf("L4: %s accepts writes with %d of the %d that were acknowledged", end, *has, r.acknowledged)
		}
		r.acknowledged++
		*has++
	}
	if w.writable() {
		write("the cluster", &r.ours)
	}
	if r.writable {
		write("the other end", &r.theirs)
	}
	if r.cluster != nil {
		w.runOtherSite()
	}
}

func (w *world) reconcileCutover() {
	before := w.stopsWrites()
	if w.remote.cluster == nil {
		w.reconcileImport()
	} else {
		w.reconcileSite()
	}
	if !before && w.stopsWrites() && w.operations().Has(operation.Restore, operation.Update, operation.ScaleIn, operation.VolumeReplacement) {
		w.failf("L7: a cutover begins during %+v", w.operations())
	}
}

func (w *world) reconcileImport() {
	r, before := w.remote, w.cluster.Status.ImportStep()
	feed := control.Report{Problem: "not yet", Temporary: true}
	switch {
	case r.cut:
	case before == mysqlv1.ImportAborting:
		r.writable, feed.Done = true, true
	case !w.serving():
	case before == mysqlv1.ImportFencing:
		r.writable, feed.Done = false, r.ours == r.theirs
	default:
		feed = control.Report{
			Done: true, LagSeconds: new(int64(0)), Source: &control.Source{MayFence: true, ReadOnly: !r.writable},
			Verification: &mysqlv1.ImportVerification{CompletionTime: &metav1.Time{}},
		}
	}
	f := liveimport.Facts{Now: w.now, Feed: feed}
	if r.cut && w.serving() {
		f.Troubled = w.now.Sub(w.cluster.Status.Import.StepTime.Time)
	}
	w.cluster.Status = liveimport.Advance(w.cluster, f)
	if after := w.cluster.Status.ImportStep(); after != before {
		w.notef("import: %s", after)
	}
}

// siteOperations lists the table restores as they are now, as the uncached read of the controller does.
func (w *world) siteOperations() operation.Set {
	running, _ := sites.Operations(w.cluster, w.now, func() (list []mysqlv1.MySQLTableRestore, _ error) {
		for _, r := range w.tableRestores {
			list = append(list, r.MySQLTableRestore)
		}
		return list, nil
	})
	return w.seenBy(running, operation.SiteSwitchover)
}

// published returns the state that the agent of a site sends.
func (w *world) published(c *mysqlv1.MySQLCluster) sites.State {
	s, has := sites.StateOf(c), w.remote.theirs
	if s.Time = w.now; c == w.cluster {
		has, s.Obstacle = w.remote.ours, w.siteOperations().Ask(operation.SiteSwitchover).Message
		if w.now.Before(w.operatorDownUntil) {
			s.Obstacle = "the operator is not running"
		}
		if !w.serving() {
			s.Obstacle = cmp.Or(s.Obstacle, "the cluster has no open primary")
			return s
		}
	}
	s.Executed = new(gtid.MustParse(fmt.Sprint("00000001-0000-0000-0000-000000000000:1-", has)))
	if peer := w.remote.received[s.Name]; peer != nil && sites.Follows(s, *peer) {
		s.Transport, s.LagSeconds = sites.ByStream, new(int64(0))
	}
	return s
}

func (w *world) siteFacts(c, other *mysqlv1.MySQLCluster) sites.Facts {
	self := w.published(c)
	f := sites.Facts{
		Now: w.now, Random: w.id(""), Closed: c.Status.HA.Following, Obstacle: self.Obstacle,
		Report: sites.Report{Measured: self.Measured, Drained: true, Silence: "no route"},
	}
	if !w.remote.cut {
		w.remote.received[self.Name], f.Report.Silence = new(w.published(other)), ""
	}
	f.Report.Peer = w.remote.received[self.Name]
	return f
}

func (w *world) runOtherSite() {
	r, c := w.remote, w.remote.cluster
	c.Status = sites.Advance(c, w.siteFacts(c, w.cluster))
	c.Status.HA.Following, r.writable = sites.MustFollow(c), !sites.MustFollow(c)
	r.fenced = r.fenced && (!r.writable || !w.ha().Following || w.cluster.Status.Sites.Primary != c.Status.Sites.Primary)
}

func (w *world) reconcileSite() {
	before, f := w.cluster.Status.Sites.Role, w.siteFacts(w.cluster, w.remote.cluster)
	f.Staging = w.siteOperations().Has(operation.TableRestore)
	if w.bug == handoverIgnoresTableRestores && before == mysqlv1.SiteClosing {
		f.Staging, f.Obstacle = false, ""
	}
	w.cluster.Status = sites.Advance(w.cluster, f)
	after := w.cluster.Status.Sites.Role
	if after != before {
		w.notef("site: %s: %s", after, sites.Condition(w.cluster.Status).Message)
	}
	if before == mysqlv1.SitePrimary && after == mysqlv1.SiteClosing && w.indexes().Creating != "" {
		w.failf("L8: the site closes with an index that is not verified")
	}
	if before == mysqlv1.SiteClosing && after == mysqlv1.SiteStandby && !w.remote.fenced {
		w.checkNoStaging()
	}
}

// connectedStep changes with each step of a cutover, a table restore or an index build.
func (w *world) connectedStep() string {
	if w.remote == nil {
		return ""
	}
	s := cmp.Or(w.cluster.Status.Sites, &mysqlv1.SitesStatus{})
	staged := slices.ContainsFunc(w.tableRestores, func(r *tableRestore) bool { return r.staged })
	return fmt.Sprint(w.cluster.Status.ImportStep(), s.Role, s.PeerRole, w.ha().Following, staged, w.indexes().Creating)
}

// stopsWrites reports whether this cluster has begun a cutover that can still be aborted.
func (w *world) stopsWrites() bool {
	s := w.cluster.Status.Sites
	return w.cluster.Status.ImportStep() == mysqlv1.ImportFencing || s != nil && s.Role == mysqlv1.SiteClosing
}

// checkNoCutover runs when a voluntary disruption begins. It reads the steps and roles, which operation.Of does not.
func (w *world) checkNoCutover(begins operation.Kind) {
	receives := w.cluster.Status.ImportStep() == mysqlv1.ImportOpening
	if s := w.cluster.Status.Sites; s != nil {
		inContact := sites.Condition(w.cluster.Status).Reason != string(mysqlv1.ReasonSiteLinkLost)
		receives = s.Role == mysqlv1.SitePrimary && w.ha().Following || s.Primary.Site == there && s.PeerRole == mysqlv1.SiteClosing && inContact
	}
	if w.stopsWrites() || receives {
		w.failf("L7: %s begins during a cutover", begins)
	}
}

// toggleCutover asks for a cutover, or cancels or reverses the last one.
func (w *world) toggleCutover() {
	switch spec := w.cluster.Spec; {
	case spec.Sites != nil && spec.Sites.Primary.Site == here:
		w.raiseTerm(there)
	case spec.Sites != nil:
		w.raiseTerm(here)
	case spec.Import.Phase == mysqlv1.ImportFollow:
		spec.Import.Phase = mysqlv1.ImportCutover
	default:
		spec.Import.Phase = mysqlv1.ImportFollow
	}
}

func (w *world) raiseTerm(site string) {
	if !w.remote.fenced {
		term := mysqlv1.SiteTerm{Site: site, Term: w.cluster.Spec.Sites.Primary.Term + 1}
		w.cluster.Spec.Sites.Primary, w.remote.cluster.Spec.Sites.Primary = term, term
	}
}

// forceOtherSite loses no write, because the model cannot rebuild a diverged site.
func (w *world) forceOtherSite() {
	if r := w.remote; r.cluster != nil && w.writable() && !w.operations().Has(operation.Restore, operation.Cutover) {
		w.raiseTerm(there)
		r.fenced, r.theirs = true, r.ours
		r.cluster.Spec.Sites.Force = &mysqlv1.SiteForce{Term: r.cluster.Spec.Sites.Primary.Term}
	}
}

// bringWritesHere repeats a cutover only if it was aborted.
func (w *world) bringWritesHere() {
	switch spec, status := w.cluster.Spec, w.cluster.Status; {
	case spec.Sites != nil:
		if wanted := spec.Sites.Primary; wanted.Site != here || w.remote.cluster.Status.Sites.AbortedTerm == wanted.Term {
			w.raiseTerm(here)
		}
	case status.Import.Cutover != nil && status.Import.Cutover.Failure != "":
		spec.Import.Phase = mysqlv1.ImportFollow
	default:
		spec.Import.Phase = mysqlv1.ImportCutover
	}
}

var connectedActions = []action{
	{"cut over", (*world).toggleCutover},
	{"cut over, and act when it has begun", func(w *world) {
		w.toggleCutover()
		w.atOnce = w.runUntil(3*time.Minute, func() bool { return w.operations().Has(operation.ImportCutover, operation.SiteSwitchover) })
	}},
	{"restore tables", (*world).requestTableRestore},
	{"delete the table restores", func(w *world) {
		for _, r := range w.tableRestores {
			r.ended = true
		}
	}},
	{"prove an index", func(w *world) { w.provenIndex = w.id("index") }},
	{"force the other site", (*world).forceOtherSite},
	{"the link fails or returns", func(w *world) { w.remote.cut = !w.remote.cut }},
}
