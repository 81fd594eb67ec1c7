// SPDX-License-Identifier: Apache-2.0

package autopilot

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/autopilot/rules"
	"github.com/keelson-dev/mysql-operator/internal/cluster/operation"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/resize"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/revision"
	"github.com/keelson-dev/mysql-operator/internal/controller/instanceop"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// A pod's annotation is absent if the pod has the values of its revision. Otherwise it is markChanging or a hash of the
// values that it has received, preceded by markResized if they include a size.
const (
	markResized  = "resized/"
	markChanging = "changing"
	// blockedWindows is how long Kubernetes may defer a resize, or fail to create or schedule a read replica.
	blockedWindows = 3
)

// +kubebuilder:rbac:groups="",resources=pods,verbs=list;watch;patch

// resizes reports whether the applied values include a size.
func (s *scope) resizes() bool {
	return s.state.Applied[rules.CPU] > 0 || s.state.Applied[rules.Memory] > 0
}

// awaitsPod reports whether a pod that needs the applied size is being recreated. It should get it while mysqld starts.
func (s *scope) awaitsPod() bool {
	const usualStart = 5 * time.Minute
	recreating := func(i *instance) bool {
		since := cmp.Or(i.pod.DeletionTimestamp, &i.pod.CreationTimestamp)
		return (i.pod.DeletionTimestamp != nil || !i.running()) && s.now.Sub(since.Time) < usualStart
	}
	return s.resizes() && slices.ContainsFunc(s.instances, recreating)
}

// mark returns the annotation of a pod that has the applied values. It changes with every rollout, because one that is
// rolled back leaves the pod with the same revision but without these values.
func (s *scope) mark() string {
	applied := s.state.Applied
	if !s.resizes() && applied[rules.Tuning] == 0 {
		return ""
	}
	retry := ptr.Deref(s.cluster.Status.Rollout, mysqlv1.RolloutStatus{}).RestartRequest
	sum := sha256.Sum256(fmt.Appendln(nil, s.cluster.Generation, s.goal.Name, retry,
		applied[rules.CPU], applied[rules.Memory], s.state.Headroom+s.state.OnTrial, applied[rules.Tuning]))
	const enough = 8 // bytes; it only has to distinguish the values of one cluster
	if s.resizes() {
		return fmt.Sprintf("%s%x", markResized, sum[:enough])
	}
	return fmt.Sprintf("%x", sum[:enough])
}

// converge takes the next step toward the applied values, on one running instance at a time and on the primary last.
func (r *Reconciler) converge(ctx context.Context, s *scope) (rules.Progress, error) {
	var total rules.Progress
	for _, i := range s.instances {
		if i.pod.Annotations[naming.AnnotationAutopilot] == s.mark() {
			continue
		}
		p, err := r.convergePod(ctx, s, i)
		switch {
		case err != nil:
			return total, fmt.Errorf("change %s: %w", i.pod.Name, err)
		case p.Obstacle != "" && s.applying():
			return rules.Progress{Obstacle: i.pod.Name + ": " + p.Obstacle}, nil
		case p.Obstacle != "":
			total.Obstacle = cmp.Or(total.Obstacle, i.pod.Name+": "+p.Obstacle)
		case s.changing:
			return rules.Progress{Pending: i.pod.Name + ": " + p.Pending}, nil
		case p.Pending != "" && !i.readReplica:
			total.Pending = i.pod.Name + ": " + p.Pending
		}
	}
	return total, nil
}

// applying reports whether an action that changes the pods is being applied.
func (s *scope) applying() bool {
	a := s.state.Action
	return a != nil && a.Phase == rules.Applying && a.Job != rules.ReadReplicas && a.Job != rules.Placement
}

// convergePod takes one step for one pod. It sets s.changing if the other pods must wait for this one.
func (r *Reconciler) convergePod(ctx context.Context, s *scope, i *instance) (rules.Progress, error) {
	if !s.hasGoal(i.pod) || i.pod.Status.Phase != corev1.PodRunning {
		return rules.Progress{Pending: "the pod is being created or updated"}, nil
	}
	if i.running() && s.mustWait(operation.Resize) {
		return rules.Progress{Pending: "another instance is being updated, or the primary is changing"}, nil
	}
	// The pod is marked first, so that a change that is only partly applied is undone too. A pod that the autopilot has
	// never resized keeps its resources, which a mutating webhook may have set.
	mark, target := markChanging, resize.Requested(i.pod)
	resizing := s.resizes() || strings.HasPrefix(i.pod.Annotations[naming.AnnotationAutopilot], markResized)
	if resizing {
		mark, target = markResized+markChanging, resize.Target(i.pod, effectiveResources(s.goal.Spec.Resources, s.state))
	}
	if err := r.annotate(ctx, i.pod, mark); err != nil {
		return rules.Progress{}, err
	}
	var step resize.Step
	if resizing {
		step = resize.NextWithin(i.pod, target, s.now, blockedWindows*s.policy.Window)
	}
	if !i.running() {
		return r.enlargeStopped(ctx, s, i, target, step)
	}
	return r.changeRunning(ctx, s, i, target, step)
}

// changeRunning takes a step, and marks the pod once it has the applied values.
func (r *Reconciler) changeRunning(ctx context.Context, s *scope, i *instance, target corev1.ResourceRequirements, step resize.Step) (rules.Progress, error) {
	if a := s.state.Action; a != nil && a.Reason == rules.OutOfMemory {
		step.ServerFirst = true // an instance that has not been given a size sizes its pool for the new limit
	}
	p, err := r.take(ctx, s, i, target, step)
	if s.changing = p.Pending != ""; err != nil || p != (rules.Progress{}) {
		return p, err
	}
	return p, r.annotate(ctx, i.pod, s.mark())
}

// enlargeStopped raises the size of a pod whose mysqld is down, because too little memory may be the cause.
func (r *Reconciler) enlargeStopped(ctx context.Context, s *scope, i *instance, target corev1.ResourceRequirements, step resize.Step) (rules.Progress, error) {
	if step.Action == resize.ActionPatch && !step.ServerFirst {
		return r.take(ctx, s, i, target, step)
	}
	return rules.Progress{Pending: "mysqld is not running or is unreachable"}, nil
}

// take performs a step of a resize.
func (r *Reconciler) take(ctx context.Context, s *scope, i *instance, target corev1.ResourceRequirements, step resize.Step) (rules.Progress, error) {
	result, err := instanceop.Resize{
		Client: r.Client, Owner: naming.OwnerAutopilot, Pod: i.pod, Target: target,
		SizeServer: func(ctx context.Context) (rollout.OnlineResult, error) {
			return r.applySettings(ctx, s, i, s.goalOf(i.pod), resize.Memory(target)-s.state.Headroom-s.state.OnTrial)
		},
	}.Take(ctx, step)
	switch {
	case err != nil || result.State == rollout.OnlineDone:
		return rules.Progress{}, err
	case result.State == rollout.OnlineInProgress:
		return rules.Progress{Pending: result.Message}, nil
	}
	return rules.Progress{Obstacle: result.Message}, nil
}

// applySettings sends the settings of the pod's revision together with the applied ones. memory is the size for mysqld,
// or 0 to keep it.
func (r *Reconciler) applySettings(ctx context.Context, s *scope, i *instance, of revision.Revision, memory int64) (rollout.OnlineResult, error) {
	effective, config := of.Apply(s.cluster), map[string]string{}
	maps.Copy(config, appliedSettings(s.state))
	maps.Copy(config, effective.Spec.MySQL.Config)
	effective.Spec.MySQL.Config = config
	request, err := instanceop.SettingsRequest(effective, i.pod, i.observed.Snapshot, memory)
	if err != nil {
		return rollout.OnlineResult{}, err
	}
	reply, err := r.Instances.ApplySettings(ctx, i.key, request)
	if err != nil {
		// The action's deadline must be able to pass, so this is not an error of the reconcile.
		return rollout.OnlineResult{Message: "the instance did not answer: " + err.Error()}, nil //nolint:nilerr // see above
	}
	switch reply.GetState() {
	case wire.SettingsState_SETTINGS_STATE_APPLIED:
		return rollout.OnlineResult{State: rollout.OnlineDone}, nil
	case wire.SettingsState_SETTINGS_STATE_IN_PROGRESS:
		return rollout.OnlineResult{Message: cmp.Or(reply.GetMessage(), "waiting for mysqld")}, nil
	case wire.SettingsState_SETTINGS_STATE_NEEDS_RESTART, wire.SettingsState_SETTINGS_STATE_REFUSED:
	}
	return rollout.OnlineResult{State: rollout.OnlineNeedsRestart, Message: "the settings cannot be applied without a restart: " + reply.GetMessage()}, nil
}

// annotate sets a pod's mark, or removes it if it is empty, and updates pod.
func (r *Reconciler) annotate(ctx context.Context, pod *corev1.Pod, mark string) error {
	if pod.Annotations[naming.AnnotationAutopilot] == mark {
		return nil
	}
	before := pod.DeepCopy()
	metav1.SetMetaDataAnnotation(&pod.ObjectMeta, naming.AnnotationAutopilot, mark)
	if mark == "" {
		delete(pod.Annotations, naming.AnnotationAutopilot)
	}
	return kube.PatchExact(ctx, r.Client, before, pod, naming.OwnerAutopilot)
}
