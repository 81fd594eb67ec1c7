// SPDX-License-Identifier: Apache-2.0

package lifecycletest

import (
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/cluster/operation"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/wayback"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

// oracle is what the invariants are checked with. The operator does not see it.
type oracle struct {
	err   error
	trace []string

	wantedReaders int
	// approved is true once the user has approved an upgrade, or a fault may have forced one.
	approved bool
	// keepsWayBack is true if the scenario has no action that may end a way back.
	keepsWayBack bool
	// lastFault is the last fault of an instance, and cutoverTime when a restore last began to stop the cluster.
	lastFault, cutoverTime time.Time
	// lastBackup is when the newest completed backup was requested.
	lastBackup time.Time

	restoreTarget  time.Time
	scalingMessage string
	unavailable    metav1.Condition
}

func (w *world) notef(format string, args ...any) {
	if w.trace != nil && !strings.Contains(fmt.Sprint(args...), "selecting the next instance") {
		w.trace = append(w.trace, w.now.Format(time.TimeOnly)+" "+fmt.Sprintf(format, args...))
	}
}

func (w *world) failf(format string, args ...any) {
	if w.err == nil {
		w.err = fmt.Errorf(format, args...)
		w.notef("%v", w.err)
	}
}

// checkAcknowledged runs before each commit.
func (w *world) checkAcknowledged() {
	if w.ha().ClusterUID != w.own.timeline.ID {
		w.beginTimeline()
	}
	if primary := w.primary(); !primary.volume.data.executed.Equal(w.own.executed) {
		w.failf("L4: %s serves %s, but %s was acknowledged", primary.name, primary.volume.data.executed, w.own.executed)
	}
}

// checkCutover runs when a restore begins to stop the cluster.
func (w *world) checkCutover() {
	w.cutoverTime = w.now
	if requested := w.unfinishedBackups().TriggeredBy(""); len(requested) > 0 && w.bug != backupsIgnoreRestores {
		w.failf("L1: the restore does not wait for MySQLBackup %s", requested[0].Name)
	}
}

// checkRange restores both ends of the range that a site advertises, and a point between them.
func (w *world) checkRange(s *site) {
	if s == nil || s.advertised.From.IsZero() {
		return
	}
	from, to := spec.RoundRange(s.advertised.From, s.advertised.To)
	if from.Equal(to) {
		// The archive has not reached the only backup, which is restored without a target.
		if _, err := plan.ForRestore(w.store, w.store.timelines, plan.Request{Current: s.timeline.ID}); err != nil {
			w.failf("L2: the latest point of timeline %s cannot be restored: %v", s.timeline.ID, err)
		}
		return
	}
	for _, target := range []time.Time{from.Time, to.Time, from.Add(time.Duration(w.rng.Int64N(int64(to.Sub(from.Time)))))} {
		committed, _ := slices.BinarySearchFunc(s.commits, target.Add(1), func(t plan.Transaction, at time.Time) int {
			return t.Committed.Compare(at)
		})
		var got gtid.Set
		chosen, err := plan.ForRestore(w.store, w.store.timelines, plan.Request{Current: s.timeline.ID, Time: target})
		if err == nil {
			got, err = w.store.read(chosen)
		}
		if want := s.upTo(committed); err != nil || !got.Equal(want) {
			w.failf("L2: %s of timeline %s restores %q instead of %q: %v", target.Format(time.TimeOnly), s.timeline.ID, got, want, err)
		}
	}
}

// checkApproval runs when the primary's data gets a version.
func (w *world) checkApproval(to version.MySQL) {
	strategy := w.cluster.Spec.UpdateStrategy
	required := strategy.Primary == mysqlv1.PrimarySupervised || strategy.Mode == mysqlv1.UpdateManual
	// A request to restart all instances approves the update, except that of a supervised primary with replicas.
	requested := w.progress().Requested && (strategy.Mode == mysqlv1.UpdateManual || w.count() == 1)
	if !to.Upgrades(parseVersion(w.cluster.Status.MySQL.Version)) {
		return
	}
	if required && !requested && !w.approved {
		w.failf("L4: the primary gets MySQL %s without approval", to)
	}
	w.approved = true
}

// checkReaderUpgrade runs when the data of a read replica is upgraded, which the upgrade's preflight must precede.
func (w *world) checkReaderUpgrade() {
	if w.progress().WaitingFor == rollout.WaitPreflight && !w.readerRollout().PrimaryIsCanary && w.cluster.Status.MySQL.Version != newVersion {
		w.failf("L4: a read replica is upgraded before the preflight")
	}
}

// checkRolloutStep runs before the step is executed. The repair of an instance is not voluntary.
func (w *world) checkRolloutStep(step rollout.Step) {
	switch p := step.Progress; {
	case step.Action == rollout.ActionRestart:
		w.checkNoCutover(operation.Restart)
	case step.Action != rollout.ActionStore || p.Instance == w.progress().Instance || !w.runs(w.member(p.Instance)):
	case p.WaitingFor == rollout.WaitPod || p.WaitingFor == rollout.WaitSwitchover:
		w.checkNoCutover(operation.Update)
	}
}

// disturb records the voluntary disruption of a healthy instance.
func (w *world) disturb(i *instance, by string) {
	for _, other := range w.all() {
		// An instance that has failed with its new pod is no longer down voluntarily.
		failed := other.unschedulable || w.state(other) == planner.StateDown || other.ordinal >= w.count()
		back := w.ready(other) && (w.inSync(other) || other == w.reader)
		// A scale-in does not wait for an instance that it removes next.
		surplus := min(i.ordinal, other.ordinal) >= int(*w.cluster.Spec.Replicas)
		if other != i && other.disturbed && !failed && !back && !surplus {
			w.failf("L5: %s disturbs %s while %s is not back", by, i.name, other.name)
		}
	}
	i.disturbed = true
}

// unfinished returns an operation that has deadlines of its own, or "".
func (w *world) unfinished() operation.Kind {
	running := w.operations()
	for _, kind := range []operation.Kind{
		operation.Restore, operation.Cutover, operation.Update, operation.Soak, operation.ReadReplicaUpdate, operation.Waking,
		operation.ImportCutover, operation.SiteSwitchover, operation.IndexBuild,
	} {
		if running.Has(kind) {
			return kind
		}
	}
	return ""
}

// checkEnded runs when the operations have had their time, with the lasting faults still in place.
func (w *world) checkEnded() {
	restoring := w.restoreStatus()
	namesInstance := func(message string) bool {
		return slices.ContainsFunc(w.members[:], func(i *instance) bool { return !w.runs(i) && strings.Contains(message, i.name) })
	}
	needPrimary := []operation.Kind{operation.Update, operation.ImportCutover, operation.SiteSwitchover}
	switch kind := w.unfinished(); {
	case kind == operation.Cutover && w.lastFault.After(w.cutoverTime) && namesInstance(restoring.Message):
	case slices.Contains(needPrimary, kind) && !w.serving(): // the condition Available says why there is none
	case kind != "":
		w.failf("L3: %s does not end: restore %q, update %q", kind, restoring.Message, w.progress().Message)
	case w.operations().Has(operation.ScaleIn, operation.VolumeReplacement, operation.PendingHibernation) && w.scalingMessage == "":
		w.failf("L3: %+v waits without a message", w.cluster.Status.Scaling)
	}
}

// divergence returns how the cluster differs from its spec, or "".
func (w *world) divergence(since time.Time) string {
	p, replicas := w.progress(), int(*w.cluster.Spec.Replicas)
	switch running := w.operations(); {
	case len(running) > 0:
		return running[0].Fact
	case !w.serving() || len(w.ha().InSync) != replicas || len(w.existing()) != replicas:
		return fmt.Sprintf("%v are in sync", w.ha().InSync)
	case p.Revision != w.desired.Name || p.Phase != rollout.PhaseComplete && p.Phase != rollout.PhaseRolledBack:
		return "the update is in phase " + string(p.Phase)
	case w.restore != nil || w.lastBackup.Before(since):
		return "no backup completes"
	case len(w.tableRestores) > 0, w.provenIndex != "":
		return "a table restore or an index build does not end"
	case w.wantedReaders > 0 && (!w.ready(w.reader) || w.reader.pod.revision != p.Goal()):
		return fmt.Sprintf("the read replica is %+v", w.cluster.Status.ReadReplicas)
	}
	for _, i := range w.existing() {
		if i.pod.revision != wayback.RevisionOf(w.cluster, p, i.name, p.Goal()).Name || i.volume.class != *w.cluster.Spec.Storage.StorageClassName || i.volume.reclone {
			return i.name + " is outdated"
		}
	}
	return ""
}
