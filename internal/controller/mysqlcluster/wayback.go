// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/wayback"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

func wayBackView(s *scope) wayback.View {
	return wayback.View{
		Cluster: s.cluster, Progress: s.progress(), Versions: observedVersions(s), PrimaryRevision: s.podRevision(s.ha().Primary), Now: s.now,
		SpecInvalid: s.invalid != nil, Trouble: s.observations[s.cluster.Status.WayBack().Instance].Snapshot.GetWhy(),
	}
}

// withWayBack sets or removes the condition WayBack.
func withWayBack(conditions []metav1.Condition, s *scope) []metav1.Condition {
	c := kube.Condition{Type: mysqlv1.ConditionWayBack, Status: metav1.ConditionFalse}
	switch c.Reason, c.Message = wayback.Describe(wayBackView(s)); c.Reason { //nolint:exhaustive // the others are False
	case "":
		meta.RemoveStatusCondition(&conditions, string(c.Type))
		return conditions
	case mysqlv1.ReasonWayBackKept:
		c.Status = metav1.ConditionTrue
	}
	return kube.SetCondition(conditions, c, s.cluster.Generation, s.now)
}

// requeueWayBack schedules a reconcile for the end of the period, which no event marks.
func requeueWayBack(s *scope) kube.Outcome {
	if w := s.progress().WayBack; w.Exists() {
		return kube.Wait(max(wayback.Until(s.cluster, w).Sub(s.now), updateInterval), mysqlv1.ReasonWayBackKept)
	}
	return kube.Done()
}

func differsOnlyInSeries(s *scope, pod *corev1.Pod) bool {
	template := &s.set.Spec.Template
	return wayback.DiffersOnlyInSeries(s.cluster, s.progress(), pod.Name, s.podRevision(pod.Name), template.Annotations[naming.AnnotationRevision]) &&
		clusterstate.ManagerImage(&pod.Spec) == clusterstate.ManagerImage(&template.Spec)
}
