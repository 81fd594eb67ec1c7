// SPDX-License-Identifier: Apache-2.0

package lifecycletest

import (
	"slices"
	"strconv"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/operation"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/revision"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/upgrade"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/wayback"
	"github.com/keelson-dev/mysql-operator/internal/cluster/scaling"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/convert"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

// This file builds the views of the cluster controller from the model, and executes the steps that are decided.

const updateTimeout = 5 * time.Minute

func (w *world) operations() operation.Set { return operation.Of(w.cluster, w.now) }

func (w *world) progress() rollout.Progress { return convert.Progress(w.cluster.Status.Rollout) }

func (w *world) reconcileCluster() {
	w.reconcileHA()
	w.obeyRole()
	w.writeStatefulSet()
	w.reconcileScaling()
	w.reconcileVersions()
	w.reconcilePods()
	w.report()
}

// asksForDowngrade reports whether a failover to an upgraded replica has overtaken a revert of the version, or the way
// back has ended before the return.
func (w *world) asksForDowngrade() bool {
	return w.cluster.Spec.Version < w.cluster.Status.MySQL.Version && !wayback.IsRequested(w.cluster)
}

func (w *world) writeStatefulSet() {
	step := w.restoreStatus().Step
	view := rollout.View{Instances: w.rolloutInstances(), Request: w.restart, Update: rollout.Update{
		Desired: w.desired.Name, Progress: w.progress(),
		Restoring: step == mysqlv1.RestoreStopping || step == mysqlv1.RestoreLoading,
	}}
	w.set.revision, w.set.replicas = rollout.TemplateRevision(view), w.count()
	if step == mysqlv1.RestoreStopping || convert.ScalingToState(w.cluster.Status.Scaling).Stopped() {
		w.set.replicas = 0
	}
	if origin := w.cluster.Status.Origin; origin != nil {
		w.set.replaces = origin.ReplacedClusterUID
	}
}

func (w *world) report() {
	status := &w.cluster.Status
	status.Instances = status.Instances[:0]
	for _, i := range w.existing() {
		out := mysqlv1.InstanceStatus{Name: i.name, State: string(w.state(i))}
		if out.State != "" {
			out.Version = w.revisions[i.pod.revision].Spec.Version
		}
		status.Instances = append(status.Instances, out)
	}
	if primary := w.primary(); w.runs(primary) && status.MySQL.Version != primary.volume.data.version.String() {
		status.MySQL.Version, status.MySQL.UpgradeTime = primary.volume.data.version.String(), new(metav1.NewTime(w.now))
	}
	available := metav1.Condition{Status: metav1.ConditionFalse, Reason: "PrimaryClosed"}
	switch step := w.restoreStatus().Step; {
	case w.serving():
		available.Status = metav1.ConditionTrue
	case !w.ha().Bootstrapped:
		available.Reason, available.Message = w.unavailable.Reason, w.unavailable.Message
	case w.closed && (step == mysqlv1.RestoreClosing || step == mysqlv1.RestoreStopping):
		available.Reason = string(mysqlv1.ReasonRestoring)
	}
	available.Type = string(mysqlv1.ConditionAvailable)
	status.Conditions = append(slices.DeleteFunc(status.Conditions, func(c metav1.Condition) bool {
		return c.Type == available.Type
	}), available)
	w.checkOffer()
}

func (w *world) scalingView() scaling.View {
	const size = 1 << 30
	running, wanted := w.seenBy(w.operations(), operation.ScaleIn, operation.VolumeReplacement), w.cluster.Spec
	view := scaling.View{
		Cluster: w.plannerView(), State: convert.ScalingToState(w.cluster.Status.Scaling), DefaultMinInSync: true,
		Hibernate: wanted.Hibernate, Existing: w.count(), Waits: convert.ScalingWaits(running),
		Storage: scaling.Storage{Size: size, Class: *wanted.Storage.StorageClassName, Generation: w.cluster.Generation},
		Volumes: make(map[string]scaling.Volume, maxMembers),
	}
	if w.bug == hibernationIgnoresUpgrades && !running.Has(operation.Restore, operation.Cutover) {
		view.Waits.Hibernation = ""
	}
	view.SetScaledIn = w.set.replicas <= view.State.Replicas
	for _, i := range w.members {
		if v := i.volume; v != nil {
			view.Volumes[i.name] = scaling.Volume{
				UID: v.uid, Terminating: v.terminating, Class: v.class, Size: size, Generation: v.generation,
				Reclone: v.reclone, Retained: v.retained,
			}
		}
	}
	return view
}

func (w *world) reconcileScaling() {
	view := w.scalingView()
	step := scaling.Next(view)
	if err := scaling.Check(view, step); err != nil {
		w.failf("scaling: %v", err)
	}
	w.scalingMessage = step.Message
	switch i := w.member(view.State.Instance); step.Action {
	case scaling.ActionStore:
		w.cluster.Status.Scaling = convert.ScalingFromState(step.State)
		if step.State.Phase != view.State.Phase {
			w.notef("scaling: %q %s", step.State.Phase, step.State.Instance)
		}
		if view.State.Phase == scaling.Idle && step.State.Instance != "" && !view.Volumes[step.State.Instance].Reclone {
			w.checkNoCutover(scalingKind(w.operations()))
		}
		// The instance is disturbed only when it has stopped. Until then, the step yields to any other.
		if step.State.Phase == scaling.Fencing && view.State.Phase == scaling.Evacuating {
			w.disturb(w.member(step.State.Instance), "scaling")
		}
	case scaling.ActionDeleteVolume:
		i.volume.terminating = true
	case scaling.ActionRetainVolume:
		i.volume.retained = true
	case scaling.ActionReplaceVolume:
		if i.volume != nil {
			i.volume.terminating = true
		}
		if i.pod != nil {
			i.pod.terminating = true
		}
	case scaling.ActionNone:
	}
}

func scalingKind(running operation.Set) operation.Kind {
	if running.Has(operation.ScaleIn) {
		return operation.ScaleIn
	}
	return operation.VolumeReplacement
}

func (w *world) observedVersions() upgrade.View {
	ha, p := w.ha(), w.progress()
	view := upgrade.View{Data: parseVersion(w.cluster.Status.MySQL.Version), Primary: ha.Primary, Opened: ha.Opened}
	if primary := w.primary(); w.runs(primary) {
		view.Data, view.LacksReplicas = primary.volume.data.version, !ha.Opened
	}
	for _, i := range w.existing() {
		out := upgrade.Instance{Name: i.name}
		if state := w.state(i); state != "" && state != planner.StateDown && state != planner.StateStopping {
			out.Server, out.Running, out.Provisioning = i.pod.server, w.runs(i) && w.inSync(i), i.volume.data == nil
			out.Approved = p.Revision == w.desired.Name && i.pod.revision == p.Goal() && p.Goal() == p.Revision && p.Goal() != p.LastGood
			if !out.Provisioning {
				out.Data, out.Broken = i.volume.data.version, map[bool]string{true: "a new feature"}[i.volume.data.broken]
			}
		}
		view.Instances = append(view.Instances, out)
	}
	return view
}

func (w *world) reconcileVersions() {
	command, target := w.versionView().Next()
	switch i := w.member(target.Name); command {
	case upgrade.Upgrade:
		w.notef("%s upgrades its data", i.name)
		if i == w.primary() {
			w.checkApproval(i.pod.server)
		}
		i.volume.data.version, i.volume.data.broken = i.pod.server, false
	case upgrade.Discard:
		w.notef("%s discards its data", i.name)
		i.volume.data = nil
	case upgrade.None, upgrade.Keep:
	}
}

func (w *world) rolloutInstances() []rollout.Instance {
	list := make([]rollout.Instance, 0, maxMembers)
	count := w.count()
	for _, i := range w.members {
		if i.pod == nil && i.ordinal >= count {
			continue
		}
		state, ready := w.state(i), w.ready(i)
		out := rollout.Instance{
			Name: i.name, InSync: w.inSync(i), PVCTerminating: i.volume != nil && i.volume.terminating, PodAge: w.age(i),
			Reachable: state != "", ReportsReady: ready, MySQLRunning: state == planner.StateRunning,
			Cloning: state == planner.StateCloning, Donating: w.donates(i),
		}
		out.Working = out.MySQLRunning || out.Cloning
		if state == "" {
			out.LastContactAge = w.age(i)
		}
		if p := i.pod; p != nil {
			out.Unschedulable = !p.started && i.unschedulable
			out.Pod = rollout.Pod{
				Exists: true, UID: p.uid, Terminating: p.terminating, PastGracePeriod: -time.Second, Revision: p.revision,
				Outdated: p.revision != w.set.revision && !wayback.DiffersOnlyInSeries(w.cluster, w.progress(), i.name, p.revision, w.set.revision),
				Recorded: true, Running: p.started, Ready: ready, WasReady: p.wasReady,
				NotReadyFor: w.now.Sub(p.notReadySince), Failing: out.Unschedulable, ContainerRunning: p.started,
				ContainerStarted: p.started,
			}
		}
		if out.Unschedulable {
			out.PodFailure = "its pod cannot be scheduled"
		}
		if state == planner.StateDown {
			out.Crash = "mysqld has exited"
		}
		list = append(list, out)
	}
	wayback.Mark(list, w.cluster, w.progress())
	return list
}

func (w *world) rolloutView() rollout.View {
	strategy, running, versions := w.cluster.Spec.UpdateStrategy, w.operations(), w.versionView()
	view := rollout.View{
		Bootstrapped: w.ha().Bootstrapped, Primary: w.ha().Primary, Instances: w.rolloutInstances(), Request: w.restart,

		Update: rollout.Update{
			Now: w.now, Desired: w.desired.Name, Template: w.set.revision, Progress: w.progress(),
			WayBack: wayback.Next(w.wayBackView()), Returning: wayback.IsRequested(w.cluster),
			Healthy: w.serving() && len(w.ha().InSync) == w.count(),
			Strategy: rollout.Strategy{
				Manual: strategy.Mode == mysqlv1.UpdateManual, Supervised: strategy.Primary == mysqlv1.PrimarySupervised,
				Soak: 3 * tick, Timeout: updateTimeout,
			},
		},
	}
	for n, i := range view.Instances {
		at := slices.IndexFunc(versions.Instances, func(o upgrade.Instance) bool { return o.Name == i.Name })
		v := versions.Instances[at]
		if w.state(w.member(i.Name)) == planner.StateQuarantined && versions.Plan(v) == upgrade.None {
			view.Instances[n].Crash = "its data cannot be used"
		}
	}
	versionOf := func(name string) version.MySQL { return parseVersion(w.revisions[name].Spec.Version) }
	if own := w.primary().pod; own != nil && versions.Supersedes(own.server, versionOf(view.Update.Progress.LastGood)) {
		view.Update.Superseding = own.revision
	}
	convert.AddUpdateWaits(&view, w.seenBy(running, operation.Update, operation.Restart))
	if view.Update.Busy == "" && w.readerRollout().Precedes() && w.membersAreHealthy() {
		view.Update.Busy = "updating the read replicas"
	}
	if p := view.Update.Progress; p.Revision == w.desired.Name && p.Revision != p.LastGood && !view.Update.Returning {
		if view.Update.Checks.PreflightPending = convert.UpgradeWait(running); view.Update.Checks.PreflightPending == "" {
			view.Update.Checks = w.inspectVersion(p, versions.Floor())
		}
		view.Update.Checks.Impossible = versions.LacksDonor()
	}
	return view
}

// inspectVersion requires a backup before an upgrade begins.
func (w *world) inspectVersion(p rollout.Progress, floor version.MySQL) rollout.Checks {
	if parseVersion(w.desired.Spec.Version).Opens(floor) || !p.AwaitsPreflight() {
		return rollout.Checks{}
	}
	if w.asksForDowngrade() {
		return rollout.Checks{PreflightFailed: "the data cannot be downgraded"}
	}
	manual := w.cluster.Spec.UpdateStrategy.Mode == mysqlv1.UpdateManual
	name := "upgrade-" + strconv.FormatInt(w.cluster.Generation, 10)
	at := slices.IndexFunc(w.backups, func(b *backup) bool { return b.Name == name })
	checks := rollout.Checks{Gate: "waiting for MySQLBackup " + name}
	switch {
	case at < 0 && (manual || p.WaitingFor == rollout.WaitPrerequisite):
		w.createBackup(name, naming.TriggerAutomatic)
	case at >= 0 && w.backups[at].Status.Phase == mysqlv1.OperationCompleted:
		checks.Gate = ""
	case at >= 0 && w.backups[at].Status.Phase == mysqlv1.OperationFailed:
		return rollout.Checks{PreflightFailed: "the backup failed; delete it to retry"}
	}
	if manual {
		checks.PreflightPending = checks.Gate
	}
	return checks
}

func (w *world) reconcilePods() {
	view := w.rolloutView()
	step := rollout.Next(view)
	if err := rollout.Check(view, step); err != nil {
		w.notef("rollout: %v", err) // the controller retries
		return
	}
	w.checkRolloutStep(step)
	switch step.Action {
	case rollout.ActionStore:
		if before := view.Update.Progress; before.Phase != step.Progress.Phase || before.Message != step.Progress.Message {
			w.notef("rollout: %s: %s", step.Progress.Phase, step.Progress.Message)
		}
		w.storeProgress(*step.Progress)
	case rollout.ActionUpdate, rollout.ActionRestart, rollout.ActionRecreate:
		i := w.member(step.Instance)
		w.notef("%s: %s of its pod", i.name, step.Action)
		w.approved = w.approved || step.Action == rollout.ActionRestart && i == w.primary() && view.Update.Strategy.Manual
		// A scale-out does not withdraw the approval of an upgrade whose only instance is already restarting.
		w.approved = w.approved || view.Update.Progress.Requested && w.count() == 1 && w.cluster.Spec.Version > w.cluster.Status.MySQL.Version
		if w.runs(i) && w.inSync(i) {
			w.disturb(i, "a restart")
		}
		i.pod.terminating = true
	case rollout.ActionComplete, rollout.ActionRefuse:
		w.restart = rollout.Request{}
	case rollout.ActionNone, rollout.ActionApply:
	}
}

func (w *world) storeProgress(p rollout.Progress) {
	w.checkWayBack(p.WayBack)
	status, used := convert.RolloutStatus(p), map[string]bool{w.set.revision: true}
	status.Revisions = revision.Known(w.cluster)
	for _, i := range w.all() {
		if i != nil && i.pod != nil {
			used[i.pod.revision] = true
		}
	}
	w.cluster.Status.Rollout = status
	status.Revisions = wayback.Revisions(w.cluster, p, used)
	for _, r := range wayback.Substitutes(w.cluster, p) {
		w.revisions[r.Name] = r
	}
}
