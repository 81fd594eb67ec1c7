// SPDX-License-Identifier: Apache-2.0

package autopilot

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/autopilot/rules"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// carryOut returns the progress of the stored action, given that of the pods, and requests a switchover if it is one.
func (r *Reconciler) carryOut(ctx context.Context, s *scope, pods rules.Progress) (rules.Progress, error) {
	switch a := s.state.Action; {
	case a == nil || a.Phase == rules.Verifying:
		return rules.Progress{}, nil
	case a.Job == rules.Placement:
		return r.switchOver(ctx, s, a)
	case a.Job != rules.ReadReplicas:
		return pods, nil
	case (a.To > a.From) == (a.Phase == rules.Applying):
		return s.awaitReadReplica(s.readReplica(max(a.From, a.To)), a), nil
	default:
		return s.awaitRemoval(s.readReplica(max(a.From, a.To))), nil
	}
}

func (s *scope) podOf(name string) *corev1.Pod {
	if at := slices.IndexFunc(s.instances, func(i *instance) bool { return i.pod.Name == name }); at >= 0 {
		return s.instances[at].pod
	}
	return nil
}

func (s *scope) readReplicaStatus(name string) (status mysqlv1.ReadReplicaStatus, found bool) {
	list := s.cluster.Status.ReadReplicas
	if at := slices.IndexFunc(list, func(r mysqlv1.ReadReplicaStatus) bool { return r.Name == name }); at >= 0 {
		return list[at], true
	}
	return status, false
}

// awaitReadReplica waits until a read replica serves. A clone may take hours, but its pod must get a node soon.
func (s *scope) awaitReadReplica(name string, a *rules.Action) rules.Progress {
	status, _ := s.readReplicaStatus(name)
	pod := s.podOf(name)
	overdue := func(since time.Time) bool { return s.now.Sub(since) >= blockedWindows*s.policy.Window }
	switch {
	case status.Serving && pod != nil:
		return rules.Progress{}
	case pod == nil && a.Phase == rules.Applying && overdue(a.Start):
		return rules.Progress{Obstacle: fmt.Sprintf("the pod %s was not created; check the namespace's quota (%s)", name, status.Message)}
	case pod != nil:
		for _, c := range pod.Status.Conditions {
			if c.Type == corev1.PodScheduled && c.Status == corev1.ConditionFalse && overdue(c.LastTransitionTime.Time) {
				return rules.Progress{Obstacle: fmt.Sprintf("the pod %s cannot be scheduled: %s", name, c.Message)}
			}
		}
	}
	return rules.Progress{Pending: fmt.Sprintf("%s is not serving (%s: %s)", name, status.State, status.Message)}
}

func (s *scope) awaitRemoval(name string) rules.Progress {
	if _, listed := s.readReplicaStatus(name); listed || s.podOf(name) != nil {
		return rules.Progress{Pending: name + " is being removed"}
	}
	return rules.Progress{}
}

// switchOver makes the request that a user would. Its ID comes from the stored action, so it is made only once.
func (r *Reconciler) switchOver(ctx context.Context, s *scope, a *rules.Action) (rules.Progress, error) {
	ha, id := s.cluster.Status.HA, fmt.Sprintf("autopilot-%d", a.Start.Unix())
	waiting := rules.Progress{Pending: "waiting for the switchover"}
	switch {
	case ha.Step != "":
		return waiting, nil
	case ha.Primary == a.Target:
		return rules.Progress{}, nil
	case ha.Primary != a.Source:
		return rules.Progress{Obstacle: ha.Primary + " became the primary instead"}, nil
	case ha.Answered == id:
		return rules.Progress{Obstacle: "the switchover was refused or aborted; see the cluster's events"}, nil
	case !s.mayRequest(a):
		return waiting, nil
	}
	updated := s.cluster.DeepCopy()
	metav1.SetMetaDataAnnotation(&updated.ObjectMeta, naming.AnnotationPromote, s.promoteRequest(id, a.Target))
	if err := kube.PatchExact(ctx, r.Client, s.cluster, updated, naming.OwnerAutopilot); err != nil {
		return waiting, err
	}
	s.cluster = updated
	return waiting, nil
}

func (s *scope) mayRequest(a *rules.Action) bool {
	return s.policy.Auto && s.policy.Bounds[rules.Placement].Permitted && s.now.Before(a.Deadline) && !s.hasPromoteRequest()
}

// hasPromoteRequest reports whether a request for this cluster is waiting. One by a user must not be replaced.
func (s *scope) hasPromoteRequest() bool {
	var request mysqlv1.PromoteRequest
	err := json.Unmarshal([]byte(s.cluster.Annotations[naming.AnnotationPromote]), &request)
	return err == nil && request.Object == string(s.cluster.UID)
}

func (s *scope) promoteRequest(id, instance string) string {
	return encode(mysqlv1.PromoteRequest{ID: id, Object: string(s.cluster.UID), Instance: instance})
}

// encode returns the JSON of a value that consists of strings, numbers and quantities, for which there is no error.
func encode(value any) string {
	text, err := json.Marshal(value)
	if err != nil {
		return ""
	}
	return string(text)
}
