// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

// The router of release 0.5.0 is HAProxy. Its pods and their sessions stay until all instances have the new manager.
func (images operatorImages) replacesHAProxy(t *testing.T) {
	images.installPrevious(t)
	c, r := withRouter(t, "two_instances", framework.Router())
	r.outlastsUpgrade(t, c, func() { must(t, runOperator(t.Context(), images.current, 1)) })

	install(t, c).shows(t, []string{"All instances are restarted"}, "restart")
	expectManager(t, c, images.current)
	awaitHAProxyRemoval(t, c)
	hasRouters(t, c, mysqlv1.DefaultRouterReplicas, time.Minute)
	for _, pod := range routerPods(t, c) {
		if got := pod.Spec.Containers[0]; pod.DeletionTimestamp == nil && (got.Name != "router" || got.Image != images.current) {
			t.Errorf("%s has the container %s with %s, want router with %s", pod.Name, got.Name, got.Image, images.current)
		}
	}
	r.reaches(t, naming.PortRouterWrites, ready(t, c, upgradeTimeout).Status.HA.Primary)
	if got := secretValue(t, c.Namespace, naming.SecretApp(c.Name), naming.KeyAppHost); got != naming.ServiceHost(c.Namespace, naming.ServiceRW(c.Name)) {
		t.Errorf("the upgrade changed the host of the application's Secret to %s", got)
	}
}

// serves waits until the router has its pods, and both of its ports lead to their instances.
func (r routed) serves(t *testing.T, c *mysqlv1.MySQLCluster) {
	t.Helper()
	hasRouters(t, c, mysqlv1.DefaultRouterReplicas, upgradeTimeout)
	c = ready(t, c, upgradeTimeout)
	r.reaches(t, naming.PortRouterWrites, c.Status.HA.Primary)
	r.reaches(t, naming.PortRouterReads, replicas(c)...)
}

// outlastsUpgrade checks that the router keeps its pods, idle sessions of both ports and one that writes all the time.
func (r routed) outlastsUpgrade(t *testing.T, c *mysqlv1.MySQLCluster, upgrade func()) {
	t.Helper()
	r.serves(t, c)
	before, template := haproxyPods(t, c), routerTemplate(t, c)
	if len(before) != int(mysqlv1.DefaultRouterReplicas) {
		t.Fatalf("the previous release runs %d HAProxy pods, want %d", len(before), mysqlv1.DefaultRouterReplicas)
	}
	r.write(t, "CREATE TABLE t (id INT PRIMARY KEY, v VARCHAR(16))")
	r.writesGoOnThrough(t, r.host, 1, func() {
		r.keepsSessions(t, c, func() {
			upgrade()
			becomes(t, c, time.Minute, state{mysqlv1.ConditionUpToDate, metav1.ConditionFalse, mysqlv1.ReasonRestartPending})
			awaitRouterReconcile(t, c)
			r.serves(t, c)
		})
	})
	// A pod that is being replaced keeps its sessions for a minute, so these alone would not show a replacement.
	if after := haproxyPods(t, c); !slices.Equal(after, before) {
		t.Fatalf("the upgrade replaced HAProxy pods: they were %v and are %v", before, after)
	}
	if diff := cmp.Diff(template, routerTemplate(t, c)); diff != "" {
		t.Fatalf("the upgrade changed the router's pod template (-before +after):\n%s", diff)
	}
	if !hasRouterConfig(t, c) {
		t.Fatal("the upgrade deleted HAProxy's ConfigMap")
	}
}

// awaitRouterReconcile deletes the router's PodDisruptionBudget and waits for a new one. Without that, a test could
// inspect the router before the running operator has reconciled it.
func awaitRouterReconcile(t *testing.T, c *mysqlv1.MySQLCluster) {
	t.Helper()
	budget := &policyv1.PodDisruptionBudget{Namespace: c.Namespace, Name: naming.RouterPolicy(c.Name)}
	must(t, env.Delete(t.Context(), budget))
	eventually(t, time.Minute, func() error { return env.Get(t.Context(), client.ObjectKeyFromObject(budget), budget) })
}

// awaitHAProxyRemoval waits until HAProxy's pods and ConfigMap are gone. It fails if the ConfigMap goes first.
func awaitHAProxyRemoval(t *testing.T, c *mysqlv1.MySQLCluster) {
	t.Helper()
	eventually(t, upgradeTimeout, func() error {
		// The ConfigMap is read first; otherwise both could be deleted between the reads, which would look like a failure.
		configured := hasRouterConfig(t, c)
		left := haproxyPods(t, c)
		if configured {
			return fmt.Errorf("the ConfigMap still exists, with %d HAProxy pods", len(left))
		}
		if len(left) > 0 {
			t.Fatalf("the ConfigMap was deleted before the HAProxy pods %v", left)
		}
		return nil
	})
}

// haproxyPods returns the sorted UIDs of the router pods that run HAProxy. A terminating one needs no ConfigMap, and is
// omitted.
func haproxyPods(t *testing.T, c *mysqlv1.MySQLCluster) (uids []types.UID) {
	t.Helper()
	for _, pod := range routerPods(t, c) {
		if pod.Spec.Containers[0].Name == "haproxy" && pod.DeletionTimestamp == nil {
			uids = append(uids, pod.UID)
		}
	}
	slices.Sort(uids)
	return uids
}

func hasRouterConfig(t *testing.T, c *mysqlv1.MySQLCluster) bool {
	t.Helper()
	err := env.Get(t.Context(), client.ObjectKey{Namespace: c.Namespace, Name: naming.Router(c.Name)}, &corev1.ConfigMap{})
	must(t, client.IgnoreNotFound(err))
	return err == nil
}

func routerTemplate(t *testing.T, c *mysqlv1.MySQLCluster) corev1.PodTemplateSpec {
	t.Helper()
	d := &appsv1.Deployment{}
	must(t, env.Get(t.Context(), client.ObjectKey{Namespace: c.Namespace, Name: naming.Router(c.Name)}, d))
	return d.Spec.Template
}
