// SPDX-License-Identifier: Apache-2.0

package lifecycletest

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/revision"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/convert"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

const (
	// tick is the time between two passes of each controller.
	tick       = 10 * time.Second
	maxMembers = 5
	oldVersion = "8.4.2"
	newVersion = "9.7.4"
)

// world is one MySQLCluster and everything around it. The operator has no state but the objects and seenSince.
type world struct {
	rng *rand.Rand
	now time.Time
	bug bug
	// ids numbers pods, volumes, incarnations and timelines.
	ids int

	cluster *mysqlv1.MySQLCluster
	// revisions has the content of every revision that the spec has had, and desired is the current one.
	revisions map[string]revision.Revision
	desired   revision.Revision
	members   [maxMembers]*instance
	reader    *instance
	set       statefulSet
	readerSet statefulSet
	// operatorDownUntil and seenSince are the end and the last restart of an outage of the operator.
	operatorDownUntil, seenSince time.Time

	// promote and restart are the user's pending requests.
	promote string
	restart rollout.Request
	// closed is true while the primary is closed for a restore or for hibernation.
	closed bool
	// primaryDownSince is zero while the primary runs.
	primaryDownSince time.Time

	backups    []*backup
	restore    *restoreRequest
	restoreJob *restoreJob
	store      *store
	own, other *site

	// remote is nil unless the cluster imports or is a site.
	remote *remote
	// atOnce makes the next action follow in the same tick.
	atOnce bool
	// only limits the scenario to these actions, unless it is empty.
	only []action

	writers
	oracle
}

// statefulSet creates and deletes pods.
type statefulSet struct {
	replicas int
	revision string
	// replaces is the timeline whose data new pods set aside.
	replaces string
}

type instance struct {
	name    string
	ordinal int
	pod     *pod
	volume  *volume
	// changed is when its pod was last created or removed.
	changed time.Time
	// unschedulable keeps its new pods Pending.
	unschedulable bool
	// draining is true from the cordon of its node until its eviction.
	draining bool
	// disturbed is true from a voluntary disruption until the instance is healthy again.
	disturbed bool
}

type pod struct {
	uid, revision, replaces string
	server                  version.MySQL
	// bad is true if mysqld cannot start with the settings.
	bad, started, terminating, wasReady bool
	notReadySince, crashedUntil         time.Time
}

type volume struct {
	uid, class                             string
	generation                             int64
	reclone, retained, terminating, fenced bool
	data                                   *data
	// incoming is being cloned from donor until cloneEnd.
	incoming *data
	donor    *instance
	cloneEnd time.Time
}

type data struct {
	timeline, incarnation string
	version               version.MySQL
	executed              gtid.Set
	// broken is true if its applier has stopped.
	broken bool
}

func parseVersion(text string) version.MySQL {
	v, err := version.ParseMySQL(text)
	if err != nil {
		panic(err)
	}
	return v
}

func (w *world) id(prefix string) string {
	w.ids++
	return prefix + strconv.Itoa(w.ids)
}

// newWorld returns a healthy cluster with a random shape.
func newWorld(seed uint64, planted bug) *world {
	w := &world{
		rng: rand.New(rand.NewPCG(seed, 0)), now: time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC), bug: planted,
		revisions: map[string]revision.Revision{}, reader: &instance{name: "db-ro-0"},
	}
	replicas := []int32{1, 2, 3, 3}[w.rng.IntN(4)]
	w.cluster = &mysqlv1.MySQLCluster{Name: "db", CreationTimestamp: metav1.NewTime(w.now.Add(-time.Hour))}
	w.edit(func(s *mysqlv1.MySQLClusterSpec) {
		s.Version, s.Replicas, s.Storage.StorageClassName = oldVersion, &replicas, new("first")
		switch w.rng.IntN(4) {
		case 0:
			s.UpdateStrategy.Mode = mysqlv1.UpdateManual
		case 1, 2:
			s.UpdateStrategy.Primary = mysqlv1.PrimarySupervised
		}
	})
	ha := &mysqlv1.HAStatus{ClusterUID: w.id("t"), Bootstrapped: true, Opened: true, Primary: "db-0", Epoch: 1}
	w.cluster.Status = mysqlv1.MySQLClusterStatus{HA: ha, MySQL: &mysqlv1.MySQLStatus{Version: oldVersion}}
	w.storeProgress(rollout.Progress{Revision: w.desired.Name, LastGood: w.desired.Name, Phase: rollout.PhaseComplete})
	w.set = statefulSet{replicas: int(replicas), revision: w.desired.Name}
	w.readerSet = statefulSet{replicas: w.rng.IntN(2), revision: w.desired.Name}
	w.wantedReaders = w.readerSet.replicas
	for n := range w.members {
		w.members[n] = &instance{name: naming.Instance("db", n), ordinal: n}
	}
	w.runKubernetes()
	w.runKubernetes()
	for _, i := range w.all() {
		if i.volume != nil {
			i.volume.data = &data{timeline: ha.ClusterUID, incarnation: w.id("i"), version: parseVersion(oldVersion)}
		}
	}
	w.join()
	w.report()
	w.openStore()
	w.reconcileScaling()
	return w
}

// edit changes the spec.
func (w *world) edit(change func(*mysqlv1.MySQLClusterSpec)) {
	change(&w.cluster.Spec)
	w.cluster.Generation++
	w.desired = revision.Of(w.cluster)
	w.revisions[w.desired.Name] = w.desired
}

func (w *world) all() []*instance { return append(w.members[:len(w.members):len(w.members)], w.reader) }

func (w *world) ha() *mysqlv1.HAStatus { return w.cluster.Status.HA }

func (w *world) member(name string) *instance {
	for _, i := range w.members {
		if i.name == name {
			return i
		}
	}
	return &instance{}
}

func (w *world) primary() *instance { return w.member(w.ha().Primary) }

func (w *world) inSync(i *instance) bool {
	return slices.ContainsFunc(w.ha().InSync, func(m mysqlv1.MemberStatus) bool { return m.Name == i.name })
}

func (w *world) restoreStatus() mysqlv1.ClusterRestoreStatus {
	return *cmp.Or(w.cluster.Status.Restore, &mysqlv1.ClusterRestoreStatus{})
}

// state returns what an instance reports, or "" if it is unreachable.
func (w *world) state(i *instance) planner.State {
	switch {
	case i.pod == nil || !i.pod.started:
		return ""
	case i.pod.terminating:
		return planner.StateStopping
	case i.pod.bad || w.now.Before(i.pod.crashedUntil):
		return planner.StateDown
	case i.volume.incoming != nil:
		return planner.StateCloning
	case i.volume.data == nil:
		return planner.StateEmpty
	case i.pod.server != i.volume.data.version || i.volume.data.timeline != w.ha().ClusterUID:
		return planner.StateQuarantined
	case i.volume.fenced:
		return planner.StateFenced
	}
	return planner.StateRunning
}

func (w *world) runs(i *instance) bool {
	return w.state(i) == planner.StateRunning && !i.volume.data.broken
}

// serving reports whether a commit is acknowledged.
func (w *world) serving() bool {
	ha := w.ha()
	// A stopped applier still acknowledges.
	down := func(m mysqlv1.MemberStatus) bool { return w.state(w.member(m.Name)) != planner.StateRunning }
	return ha.Opened && !w.closed && len(ha.InSync) >= max(1, int(ha.MinInSync)) && !slices.ContainsFunc(ha.InSync, down)
}

func (w *world) ready(i *instance) bool {
	return w.runs(i) && w.runs(w.primary()) && w.ha().Opened && !w.closed
}

// step advances the world by one tick. The controllers run in any order, and each may miss its turn.
func (w *world) step() {
	w.now = w.now.Add(tick)
	w.runKubernetes()
	w.runInstances()
	w.runStore()
	controllers := []func(){w.reconcileCluster, w.reconcileReader, w.reconcileRestore, w.reconcileBackups}
	if w.remote != nil {
		w.runRemote()
		w.runTableJobs()
		controllers = append(controllers, w.reconcileCutover, w.reconcileTableRestores, w.reconcileIndexes)
		defer func(before *mysqlv1.MySQLCluster) { w.cached = before }(w.cluster.DeepCopy())
	}
	if w.now.Before(w.operatorDownUntil) {
		w.seenSince = w.now
		return
	}
	w.rng.Shuffle(len(controllers), func(a, b int) { controllers[a], controllers[b] = controllers[b], controllers[a] })
	for _, reconcile := range controllers {
		if w.rng.IntN(6) > 0 {
			reconcile()
		}
	}
}

// runKubernetes plays the StatefulSet controller, the kubelets and the PVC protection.
func (w *world) runKubernetes() {
	w.evict()
	for _, i := range w.members {
		w.runPod(i, w.set)
	}
	w.runPod(w.reader, w.readerSet)
}

func (w *world) runPod(i *instance, set statefulSet) {
	switch wanted := i.ordinal < set.replicas; {
	case i.pod != nil && i.pod.terminating:
		i.pod, i.changed = nil, w.now
		i.volume.incoming = nil
	case i.pod != nil && !wanted:
		i.pod.terminating = true
	case i.pod == nil && i.volume != nil && i.volume.terminating:
		i.volume = nil
	case i.pod == nil && wanted:
		if i.volume == nil {
			i.volume = w.newVolume()
		}
		content := w.revisions[set.revision].Spec
		i.changed, i.volume.retained = w.now, false
		i.pod = &pod{
			uid: w.id("p"), revision: set.revision, replaces: set.replaces, server: parseVersion(content.Version),
			bad: content.MySQL.Config["bad"] != "", notReadySince: w.now,
		}
	case i.pod != nil && !i.pod.started && !i.unschedulable:
		i.pod.started = true
		if d := i.volume.data; d != nil && d.timeline == i.pod.replaces {
			i.volume.data, i.volume.fenced = nil, false
		}
	}
}

func (w *world) newVolume() *volume {
	storage := convert.ScalingToState(w.cluster.Status.Scaling).Storage
	return &volume{uid: w.id("v"), class: cmp.Or(storage.Class, "first"), generation: storage.Generation}
}

// runInstances finishes clones, tracks readiness and commits one transaction.
func (w *world) runInstances() {
	for _, i := range w.all() {
		// A scale-in removes an instance, and a restore and hibernation stop all. The read replica has ordinal 0.
		i.disturbed = i.disturbed && i.ordinal < w.set.replicas
		if v := i.volume; v != nil && v.incoming != nil {
			switch {
			case v.donor != nil && !w.runs(v.donor), w.state(i) != planner.StateCloning:
				v.incoming = nil
			case !w.now.Before(v.cloneEnd):
				v.data, v.incoming = v.incoming, nil
			}
		}
		if i.pod != nil && w.ready(i) {
			i.pod.wasReady, i.pod.notReadySince = true, w.now
			i.disturbed = i.disturbed && !w.inSync(i) && i != w.reader
		}
	}
	if w.serving() {
		w.checkAcknowledged()
		executed := w.own.commit(w.now)
		for _, m := range w.ha().InSync {
			w.member(m.Name).volume.data.executed = executed
		}
	}
}

func (w *world) beginClone(i, donor *instance, from data) {
	from.incarnation = w.id("i")
	i.volume.incoming, i.volume.donor, i.volume.cloneEnd = &from, donor, w.now.Add(2*tick)
}

func (w *world) donates(i *instance) bool {
	return w.lendsToBackup(i) || slices.ContainsFunc(w.all(), func(o *instance) bool {
		return o.volume != nil && o.volume.incoming != nil && o.volume.donor == i
	})
}
