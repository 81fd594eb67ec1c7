// SPDX-License-Identifier: Apache-2.0

package router

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/operation"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// +kubebuilder:rbac:groups=mysql.keelson.dev,resources=mysqlclusters/status,verbs=patch

// facts is what the decisions are made from.
type facts struct {
	cluster    *mysqlv1.MySQLCluster
	platform   resources.Platform
	deployment *appsv1.Deployment
	instances  []corev1.Pod
	failed     error
}

// condition returns RouterReady. Its messages omit the number of pods, so that autoscaling does not write the status.
func (f facts) condition() kube.Condition {
	c := kube.Condition{Type: mysqlv1.ConditionRouterReady, Status: metav1.ConditionFalse}
	switch restart := cmp.Or(operation.RestartRequired(f.cluster), f.unreachableManager()); {
	case f.failed != nil:
		c.Reason, c.Message = mysqlv1.ReasonRouterFailed, f.failed.Error()
	case hibernates(f.cluster):
		c.Reason, c.Message = mysqlv1.ReasonHibernated, "the router has no pods while the cluster hibernates"
	case restart != "":
		c.Reason, c.Message = mysqlv1.ReasonRestartRequired, restart
	case f.deployment.Status.AvailableReplicas == 0:
		c.Reason, c.Message = mysqlv1.ReasonRouterUnavailable, "no router pod is available: "+f.whyUnavailable()
	default:
		c.Status, c.Reason = metav1.ConditionTrue, mysqlv1.ReasonRouterAvailable
		c.Message = fmt.Sprintf("%s accepts writes on port %d and reads on port %d",
			naming.Router(f.cluster.Name), naming.PortRouterWrites, naming.PortRouterReads)
		if !slices.ContainsFunc(f.instances, func(pod corev1.Pod) bool { return servesReads(&pod) }) {
			c.Message = fmt.Sprintf("%s accepts writes on port %d; no replica serves reads on port %d",
				naming.Router(f.cluster.Name), naming.PortRouterWrites, naming.PortRouterReads)
		}
		if f.runsHAProxy() {
			c.Message += "; its pods run HAProxy, which moves no sessions and gets no changes, until the cluster is restarted"
		}
	}
	return c
}

func (f facts) whyUnavailable() string {
	for _, c := range f.deployment.Status.Conditions {
		if c.Type == appsv1.DeploymentReplicaFailure && c.Status == corev1.ConditionTrue {
			return c.Message
		}
	}
	if f.awaitsPrimary() {
		return "the pods are created once there is a primary, so that they can avoid its node"
	}
	return fmt.Sprintf("a new pod waits until it reaches an instance manager; if this persists, check `kubectl logs -l %s=%s`",
		naming.LabelRouterOf, f.cluster.Name)
}

// report writes the condition if it has changed, or removes it if want is nil.
func (r *Reconciler) report(ctx context.Context, cluster *mysqlv1.MySQLCluster, want *kube.Condition) error {
	stored := meta.FindStatusCondition(cluster.Status.Conditions, string(mysqlv1.ConditionRouterReady))
	var next *metav1.Condition
	if want != nil {
		next = meta.FindStatusCondition(kube.SetCondition(cluster.Status.Conditions, *want, cluster.Generation, r.Clock.Now()), string(want.Type))
	}
	return kube.StatusReport{Client: r.Client, Owner: naming.OwnerRouter}.WriteCondition(ctx, cluster, stored, next)
}
