// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"errors"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/keelson-dev/mysql-operator/internal/controller/instanceop"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// +kubebuilder:rbac:groups="",resources=pods,verbs=get;list;patch;watch

// reconcileLabels sets each pod's role label and the traffic label that the -ro Service selects. The primary label is
// added last, so that two pods never have it at the same time.
func (r *Reconciler) reconcileLabels(ctx context.Context, s *scope) kube.Outcome {
	wanted := map[string]map[string]string{}
	for name, pod := range s.pods {
		if pod.DeletionTimestamp == nil {
			wanted[name] = wantedLabels(s, name, pod)
		}
	}
	var failed error
	for _, giving := range []bool{false, true} {
		for _, name := range s.names() {
			labels, ok := wanted[name]
			if ok && (labels[naming.LabelRole] == naming.RolePrimary) == giving {
				failed = errors.Join(failed, r.applyLabels(ctx, s, name, labels))
			}
		}
		if failed != nil {
			return kube.Retry(failed) // the old primary may still have the label
		}
	}
	return r.followLag(s)
}

func (r *Reconciler) applyLabels(ctx context.Context, s *scope, name string, labels map[string]string) error {
	wrote, err := r.actor(s).LabelPod(ctx, s.pods[name], labels)
	if wrote {
		s.recordLagEvent(name, labels)
	}
	if instanceop.IsReplaced(err) {
		return apierrors.NewConflict(corev1.Resource("pods"), name, err)
	}
	return err
}

// wantedLabels returns the role and traffic labels for a pod. An instance that is not reporting keeps its labels unless
// another instance has become the primary, so that unreachability alone does not move traffic.
func wantedLabels(s *scope, name string, pod *corev1.Pod) map[string]string {
	labels := map[string]string{naming.LabelInstance: name}
	reported := s.observations[name].Snapshot
	ha := s.ha()
	switch {
	case reported == nil:
		keepLabels(labels, pod, ha.Opened && name == ha.Primary)
	case name == ha.Primary && ha.Opened && reported.GetServer().GetOpen():
		labels[naming.LabelRole] = naming.RolePrimary
	case reported.GetReady() || pod.Labels[naming.LabelRole] != "":
		// The role label also records that the pod has been Ready; see rollout.Pod.WasReady.
		labels[naming.LabelRole] = naming.RoleReplica
		if servesReads(s, name, pod) {
			labels[naming.LabelTraffic] = naming.TrafficRO
		}
	}
	if s.state().WhyDistrusted(name) != "" {
		delete(labels, naming.LabelTraffic)
	} else {
		labels[naming.LabelRows] = naming.RowsTrusted
	}
	return labels
}

// servesReads reports whether a replica should be in the -ro Service. Reads are not moved while the primary is
// changing: lag behind a failed primary has no meaning, and a kube-proxy update for reads would delay the update for
// writes (ADR 0015).
func servesReads(s *scope, name string, pod *corev1.Pod) bool {
	if s.changesPrimary() {
		return pod.Labels[naming.LabelTraffic] == naming.TrafficRO
	}
	reported := s.observations[name].Snapshot
	return name != s.ha().Primary && reported.GetReady() && isReplica(reported) && !s.lags(name)
}

func (s *scope) changesPrimary() bool { return s.state().ChangesPrimary() }

// isReplica reports whether an instance is running as a replica.
func isReplica(reported *wire.Snapshot) bool {
	return reported.GetState() == wire.State_STATE_RUNNING && reported.GetMarker().GetRole() == wire.Role_ROLE_REPLICA
}

// keepLabels copies the current labels of an instance that is not reporting.
func keepLabels(labels map[string]string, pod *corev1.Pod, mayBePrimary bool) { //nolint:revive // input data, not a mode flag
	for _, key := range []string{naming.LabelRole, naming.LabelTraffic} {
		if value, ok := pod.Labels[key]; ok {
			labels[key] = value
		}
	}
	if labels[naming.LabelRole] == naming.RolePrimary && !mayBePrimary {
		labels[naming.LabelRole] = naming.RoleReplica
	}
}
