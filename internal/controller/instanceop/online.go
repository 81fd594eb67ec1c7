// SPDX-License-Identifier: Apache-2.0

package instanceop

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/resize"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/revision"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
)

// OnlineMargin is how long before the deadline of an update an unfinished online change gives way to a restart. At the
// deadline it would be rolled back, although a restart can apply it.
const OnlineMargin = 15 * time.Second

// settingsApplier is implemented by Instances that can change the settings of a running mysqld.
type settingsApplier interface {
	ApplySettings(ctx context.Context, key instances.Key, request *wire.SettingsRequest) (*wire.SettingsReply, error)
}

// CanApplyOnline reports whether an instance can move between two revisions without a restart. It is asked only if they
// differ in nothing but settings and resources. The instance and Kubernetes may still refuse.
func (a Actor) CanApplyOnline(instance string, from, to revision.Revision) bool {
	_, supported := a.Instances.(settingsApplier)
	reported, pod := a.State.Observations[instance].Snapshot, a.State.Pods[instance]
	release, err := version.ParseMySQL(reported.GetMysqlVersion())
	if !supported || pod == nil || err != nil || reported.GetState() != wire.State_STATE_RUNNING {
		return false
	}
	merged := func(of revision.Revision) map[string]string {
		return mycnf.Merge(of.Spec.MySQL.Config, of.Spec.MySQL.MyCnf)
	}
	return len(mycnf.RestartKeys(release.Series(), merged(from), merged(to))) == 0 &&
		slices.Equal(from.Spec.MySQL.Components, to.Spec.MySQL.Components) &&
		(!revision.Diff(from, to).Resources || resize.Possible(pod, from.Spec.Resources, to.Spec.Resources))
}

// ApplyOnline converges a running instance to a revision. It is repeated until it reports a result, and must cope with
// an earlier attempt for any revision that was left unfinished.
func (a Actor) ApplyOnline(ctx context.Context, instance string, from, to revision.Revision) (result rollout.OnlineResult, err error) {
	// An unfinished change may have been replaced by another with the same resources, so from alone does not show whether
	// the pod has them. The pod is not compared with the spec, because a mutating webhook may have changed it.
	good, _ := revision.Stored(a.State.Cluster, a.State.Progress().LastGood)
	if revision.Diff(from, to).Resources || revision.Diff(good, to).Resources {
		result, err = a.resizeInstance(ctx, instance, to, from.Spec.Resources, good.Spec.Resources)
	} else {
		result, err = a.applySettings(ctx, instance, to, 0)
	}
	deadline := a.State.Progress().Deadline
	if err == nil && result.State == rollout.OnlineInProgress && !deadline.IsZero() && deadline.Sub(a.State.Now) < OnlineMargin {
		result = rollout.OnlineResult{State: rollout.OnlineNeedsRestart, Message: "timed out: " + result.Message}
	}
	if result.State == rollout.OnlineNeedsRestart {
		a.record(events.RestartNeeded(instance, result.Message))
	}
	return result, err
}

// resizeInstance takes the next step toward the resources and the settings of a revision.
func (a Actor) resizeInstance(ctx context.Context, instance string, to revision.Revision, earlier ...corev1.ResourceRequirements) (rollout.OnlineResult, error) {
	pod := a.State.Pods[instance]
	target, memory := resize.UpdateTarget(pod, to.Spec.Resources, earlier...)
	return Resize{
		Client: a.Client, Owner: naming.OwnerCluster, Pod: pod, Target: target,
		SizeServer: func(ctx context.Context) (rollout.OnlineResult, error) {
			return a.applySettings(ctx, instance, to, memory)
		},
	}.Take(ctx, resize.Next(pod, target, a.State.Now))
}

// applySettings sends the settings of a revision to an instance. memory is the size for mysqld, or 0 to keep it.
func (a Actor) applySettings(ctx context.Context, instance string, to revision.Revision, memory int64) (rollout.OnlineResult, error) {
	applier, supported := a.Instances.(settingsApplier)
	if !supported {
		return rollout.OnlineResult{State: rollout.OnlineNeedsRestart, Message: "settings cannot be changed online"}, nil
	}
	if !a.State.Observations[instance].IsRecent(a.State.Now) {
		return rollout.OnlineResult{Message: "the instance is unreachable"}, nil // a call would delay a failover
	}
	request, err := SettingsRequest(to.Apply(a.State.Cluster), a.State.Pods[instance], a.State.Observations[instance].Snapshot, memory)
	if err != nil {
		return rollout.OnlineResult{}, err
	}
	reply, err := applier.ApplySettings(ctx, a.State.Key(instance), request)
	if err != nil {
		return rollout.OnlineResult{}, fmt.Errorf("apply settings: %w", err)
	}
	states := map[wire.SettingsState]rollout.OnlineState{
		wire.SettingsState_SETTINGS_STATE_IN_PROGRESS:   rollout.OnlineInProgress,
		wire.SettingsState_SETTINGS_STATE_APPLIED:       rollout.OnlineDone,
		wire.SettingsState_SETTINGS_STATE_NEEDS_RESTART: rollout.OnlineNeedsRestart,
		wire.SettingsState_SETTINGS_STATE_REFUSED:       rollout.OnlineFailed,
	}
	return rollout.OnlineResult{State: states[reply.GetState()], Message: reply.GetMessage()}, nil
}
