// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"errors"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"

	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/convert"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/internal/wire"
)

// +kubebuilder:rbac:groups="",resources=pods,verbs=get;list;patch;watch

// reconcileLabels labels each pod with its part, and with whether it serves reads, by which -ro selects. Labels are taken
// away before any is given, so that two pods are never both the primary's.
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
			return kube.Retry(failed) // the old primary's label may still be there: give it to nobody else
		}
	}
	return s.watchLag()
}

func (r *Reconciler) applyLabels(ctx context.Context, s *scope, name string, labels map[string]string) error {
	want := corev1ac.Pod(name, s.cluster.Namespace).WithUID(s.pods[name].UID).WithLabels(labels)
	_, wrote, err := kube.Apply(ctx, r.Client, naming.OwnerRole, podLabels(s.pods[name]), want)
	if wrote {
		s.recordLagEvent(name, labels)
	}
	if isReplaced(err) {
		return apierrors.NewConflict(corev1.Resource("pods"), name, err)
	}
	return err
}

// isReplaced tells that an object was refused because another one has taken its name meanwhile. The API server says that its UID is immutable.
func isReplaced(err error) bool {
	refusal, ok := errors.AsType[*apierrors.StatusError](err)
	return ok && refusal.ErrStatus.Details != nil &&
		slices.ContainsFunc(refusal.ErrStatus.Details.Causes, func(c metav1.StatusCause) bool { return c.Field == "metadata.uid" })
}

// podLabels is the kind Pod with the UID in what is extracted: an apply without it would make a pod of nothing but
// labels if this one is gone by now.
func podLabels(pod *corev1.Pod) kube.Kind[*corev1.Pod, *corev1ac.PodApplyConfiguration] {
	kind := kube.Pods()
	extract := kind.Extract
	kind.Extract = func(live *corev1.Pod, owner string) (*corev1ac.PodApplyConfiguration, error) {
		got, err := extract(live, owner)
		if err != nil {
			return nil, err
		}
		return got.WithUID(pod.UID), nil
	}
	return kind
}

// wantedLabels returns the labels of a pod that tell its part. An instance that does not say what it is keeps the
// labels it has, unless another one is primary of record now: silence alone moves no traffic.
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
		// Being Ready once is what the label says besides the role: see cannotStart.
		labels[naming.LabelRole] = naming.RoleReplica
		if servesReads(s, name, pod) {
			labels[naming.LabelTraffic] = naming.TrafficRO
		}
	}
	return labels
}

// reads tells whether a replica serves reads. While the primary is being replaced they stay where they are: nobody is behind
// a primary that is gone, and a change of kube-proxy's rules now would hold up that of the writes (ADR 0015).
func servesReads(s *scope, name string, pod *corev1.Pod) bool {
	if s.changesPrimary() {
		return pod.Labels[naming.LabelTraffic] == naming.TrafficRO
	}
	reported := s.observations[name].Snapshot
	return name != s.ha().Primary && reported.GetReady() && isReplica(reported) && !s.lags(name)
}

func (s *scope) changesPrimary() bool { return convert.HAToPlanner(s.ha()).ChangesPrimary() }

// isReplica tells that an instance runs as a replica.
func isReplica(reported *wire.Snapshot) bool {
	return reported.GetState() == wire.State_STATE_RUNNING && reported.GetMarker().GetRole() == wire.Role_ROLE_REPLICA
}

// keepLabels keeps what an instance had while it does not say what it is.
func keepLabels(labels map[string]string, pod *corev1.Pod, mayBePrimary bool) { //nolint:revive // a fact, not a switch
	for _, key := range []string{naming.LabelRole, naming.LabelTraffic} {
		if value, ok := pod.Labels[key]; ok {
			labels[key] = value
		}
	}
	if labels[naming.LabelRole] == naming.RolePrimary && !mayBePrimary {
		labels[naming.LabelRole] = naming.RoleReplica
	}
}
