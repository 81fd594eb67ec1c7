// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

// A cluster with a sidecar runs in a namespace with restricted Pod Security, a quota and a default-deny policy. It is
// then exposed and labeled without a restart.
func TestClusterRunsInALockedDownNamespace(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	quota := &corev1.ResourceQuota{
		Namespace: ns, Name: "no-pods",
		Spec: corev1.ResourceQuotaSpec{Hard: corev1.ResourceList{corev1.ResourcePods: *resourceQuantity(t, "0")}},
	}
	must(t, env.Create(t.Context(), quota))
	must(t, env.Create(t.Context(), &networkingv1.NetworkPolicy{Namespace: ns, Name: "deny-ingress"}))
	c := manifest(t, ns, "two_instances")
	c.Spec.PodTemplate = &mysqlv1.PodTemplateSpec{Spec: &runtime.RawExtension{Raw: fmt.Appendf(nil,
		`{"containers":[{"name":"shipper","image":%q,"command":["sh","-c","trap exit TERM; sleep infinity & wait"]}]}`, env.Image())}}
	c.Spec.InheritedMetadata.Labels = map[string]string{"cost-centre": "42"}
	must(t, env.Create(t.Context(), c))
	eventually(t, 2*time.Minute, func() error {
		now, err := env.Read(t.Context(), c)
		if err == nil && !strings.Contains(fmt.Sprint(now.Status.Conditions), "exceeded quota: no-pods") {
			err = fmt.Errorf("the quota is not quoted in %v", now.Status.Conditions)
		}
		if err != nil {
			return err
		}
		return framework.Is(now, mysqlv1.ConditionReady, metav1.ConditionFalse, mysqlv1.ReasonPodRefused)
	})
	must(t, env.Delete(t.Context(), quota))
	now := ready(t, c, 6*time.Minute) // the clone and replication pass the policy
	before, err := pods(t.Context(), c)
	must(t, err)

	a := application(t, c)
	checkRefused(t, a)
	changed := now.DeepCopy()
	changed.Spec.NetworkPolicy.Clients = []networkingv1.NetworkPolicyPeer{
		{PodSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"access": "mysql"}}},
	}
	must(t, env.Patch(t.Context(), changed, client.MergeFrom(now)))
	checkOnlyClientsConnect(t, a)

	now, changed = changed, changed.DeepCopy()
	changed.Spec.Services.RW.Type = corev1.ServiceTypeNodePort
	changed.Spec.TLS.ExtraDNSNames = []string{"db.example.com"}
	changed.Spec.InheritedMetadata.Labels = map[string]string{"team": "shop"}
	// Traffic through a node port has a node's address as its source.
	changed.Spec.NetworkPolicy.Clients = []networkingv1.NetworkPolicyPeer{
		{IPBlock: &networkingv1.IPBlock{CIDR: "0.0.0.0/0"}}, {IPBlock: &networkingv1.IPBlock{CIDR: "::/0"}},
	}
	must(t, env.Patch(t.Context(), changed, client.MergeFrom(now)))
	checkNodePortVerifies(t, c, before[now.Status.Primary].Status.HostIP)

	becomes(t, c, time.Minute, state{mysqlv1.ConditionUpToDate, metav1.ConditionTrue, ""})
	after, err := pods(t.Context(), c)
	must(t, err)
	for name, pod := range after {
		pvc := &corev1.PersistentVolumeClaim{}
		must(t, env.Get(t.Context(), client.ObjectKey{Namespace: ns, Name: naming.PVC(name)}, pvc))
		for _, labels := range []map[string]string{pod.Labels, pvc.Labels} {
			if labels["team"] != "shop" || labels["cost-centre"] != "" {
				t.Errorf("the pod or PVC of %s has the labels %v", name, labels)
			}
		}
		if pod.UID != before[name].UID {
			t.Errorf("pod %s was replaced", name)
		}
	}
}

// checkOnlyClientsConnect checks that the application connects only while it has the label that the policy selects.
func checkOnlyClientsConnect(t *testing.T, a app) {
	t.Helper()
	label := func(value string) {
		pod := &corev1.Pod{Namespace: a.Namespace, Name: a.Pod}
		patch := fmt.Appendf(nil, `{"metadata":{"labels":{"access":%q}}}`, value)
		must(t, env.Patch(t.Context(), pod, client.RawPatch("application/merge-patch+json", patch)))
	}
	label("mysql")
	a.isServed(t)
	label("none")
	checkRefused(t, a)
}

func checkRefused(t *testing.T, a app) {
	t.Helper()
	eventually(t, time.Minute, func() error {
		out, err := a.sql(t.Context(), naming.ServiceRW(a.cluster), "SELECT 1")
		if err != nil && strings.Contains(err.Error(), "ERROR 2003") {
			return nil
		}
		return fmt.Errorf("a pod that is not a client got %q and the error %s", out, fmt.Sprint(err))
	})
}

// checkNodePortVerifies connects to the node port of the -rw Service with VERIFY_IDENTITY, from a pod that resolves
// db.example.com to a node.
func checkNodePortVerifies(t *testing.T, c *mysqlv1.MySQLCluster, nodeIP string) {
	t.Helper()
	pod := env.Application(c.Namespace, "external", naming.SecretApp(c.Name))
	pod.Spec.HostAliases = []corev1.HostAlias{{IP: nodeIP, Hostnames: []string{"db.example.com"}}}
	external, err := env.Run(t.Context(), pod)
	must(t, err)
	const script = `MYSQL_PWD=$(cat /app/password) exec mysql --no-defaults --connect-timeout=5 --ssl-mode=VERIFY_IDENTITY ` +
		`--ssl-ca=/app/ca.crt -h db.example.com -P "$0" -u $(cat /app/username) -e 'INSERT INTO served () VALUES ()' $(cat /app/database)`
	eventually(t, 3*time.Minute, func() error {
		service := &corev1.Service{}
		if err := env.Get(t.Context(), client.ObjectKey{Namespace: c.Namespace, Name: naming.ServiceRW(c.Name)}, service); err != nil {
			return err
		}
		port := service.Spec.Ports[0].NodePort
		if port == 0 {
			return fmt.Errorf("the Service has type %s and no node port", service.Spec.Type)
		}
		_, err := env.Execute(t.Context(), external, nil, "sh", "-c", script, strconv.Itoa(int(port)))
		return err
	})
}
