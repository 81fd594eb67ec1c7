// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// readyCluster brings up a cluster of n instances.
func readyCluster(t *testing.T, n int32) *env {
	t.Helper()
	e := newEnv(t, int(n))
	e.create(e.cluster(n))
	e.mustSettle()
	e.mustBe(mysqlv1.ConditionReady, metav1.ConditionTrue, mysqlv1.ReasonAllInstancesReady)
	return e
}

func TestNewClusterBecomesReady(t *testing.T) {
	t.Parallel()
	for _, n := range []int32{1, 2, 3, 5} {
		t.Run(fmt.Sprintf("%d instances", n), func(t *testing.T) {
			e := readyCluster(t, n)
			status := e.get().Status
			if status.HA == nil || !status.HA.Opened || len(status.HA.InSync) != int(n) || status.Primary != "c-0" || status.Phase != "Running" {
				t.Errorf("status is %+v ha %+v", status, status.HA)
			}
			if status.Replicas != n || status.ReadyReplicas != n || len(status.Instances) != int(n) {
				t.Errorf("status counts %d pods, %d Ready, %d instances, want %d of each", status.Replicas, status.ReadyReplicas, len(status.Instances), n)
			}
			e.checkChildren(int(n))
			e.checkTraffic("c-0")
		})
	}
}

// checkChildren fails when an object of the cluster is missing.
func (e *env) checkChildren(n int) {
	e.t.Helper()
	objects := map[string]client.Object{
		naming.StatefulSet(clusterName):    &appsv1.StatefulSet{},
		naming.SecretCA(clusterName):       &corev1.Secret{},
		naming.SecretTLS(clusterName):      &corev1.Secret{},
		naming.SecretInternal(clusterName): &corev1.Secret{},
		naming.SecretApp(clusterName):      &corev1.Secret{},
		naming.ServiceRW(clusterName):      &corev1.Service{},
		naming.ServiceRO(clusterName):      &corev1.Service{},
		naming.ServiceR(clusterName):       &corev1.Service{},
		naming.Headless(clusterName):       &corev1.Service{},
		naming.ServiceAccount(clusterName): &corev1.ServiceAccount{},
	}
	for name, object := range objects {
		e.must(e.api.Get(e.t.Context(), types.NamespacedName{Namespace: e.key.Namespace, Name: name}, object))
		kept := name == naming.SecretInternal(clusterName) || name == naming.SecretApp(clusterName)
		if owned := len(object.GetOwnerReferences()) == 1; owned == kept {
			e.t.Errorf("%T %s has owners %v; want one: %t", object, name, object.GetOwnerReferences(), !kept)
		}
	}
	e.must(e.api.Get(e.t.Context(), e.key, &policyv1.PodDisruptionBudget{}))
	e.must(e.api.Get(e.t.Context(), e.key, &networkingv1.NetworkPolicy{}))
	tls := objects[naming.SecretTLS(clusterName)].(*corev1.Secret)
	if len(tls.Data) != 1+2*n {
		e.t.Errorf("Secret with certificates has %d keys, want ca.crt and two for each of %d instances", len(tls.Data), n)
	}
}

// checkTraffic fails unless writes go to the primary alone, and reads to all others.
func (e *env) checkTraffic(primary string) {
	e.t.Helper()
	if got := e.writesGoTo(); got != primary {
		e.t.Errorf("-rw selects %q, want %q", got, primary)
	}
	pods := &corev1.PodList{}
	e.must(e.api.List(e.t.Context(), pods, client.InNamespace(e.key.Namespace)))
	for _, pod := range pods.Items {
		want := [2]string{naming.RoleReplica, naming.TrafficRO}
		if pod.Name == primary {
			want = [2]string{naming.RolePrimary, ""}
		}
		if got := [2]string{pod.Labels[naming.LabelRole], pod.Labels[naming.LabelTraffic]}; got != want {
			e.t.Errorf("pod %s has role and traffic %q, want %q", pod.Name, got, want)
		}
	}
}

// writesGoTo returns the instance that -rw selects; several are separated by commas.
func (e *env) writesGoTo() string {
	e.t.Helper()
	service, pods := &corev1.Service{}, &corev1.PodList{}
	e.must(e.api.Get(e.t.Context(), types.NamespacedName{Namespace: e.key.Namespace, Name: naming.ServiceRW(clusterName)}, service))
	e.must(e.api.List(e.t.Context(), pods, client.InNamespace(e.key.Namespace), client.MatchingLabels(service.Spec.Selector)))
	var names []string
	for _, pod := range pods.Items {
		names = append(names, pod.Name)
	}
	return strings.Join(names, ",")
}

// The -rw selector must use a label that a recreated pod has without the operator's help.
func TestWriteServiceSelectsRecreatedPrimaryWithoutOperator(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 3)
	e.deletePod("c-0")
	e.kubernetes()
	if got := e.writesGoTo(); got != "c-0" {
		t.Errorf("-rw selects %q, want c-0", got)
	}
}

func TestMembersGetThePasswordOfTheirIncarnation(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 3)
	primary, own := e.sim.passwords["c-0"], map[string]bool{}
	for _, password := range primary[1:] { // the first is the instance's own, which a primary does not need
		if password == "" || own[password] {
			t.Errorf("the primary was given passwords %q: one is empty or given twice", primary)
		}
		own[password] = true
	}
	for _, replica := range []string{"c-1", "c-2"} {
		if got := e.sim.passwords[replica][0]; !own[got] {
			t.Errorf("%s was given a password that the primary does not expect", replica)
		}
	}
}

func TestReconcileOfAReadyClusterWritesNothing(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 3)
	before, _ := e.transport.count()
	e.restart(0) // a restarted operator must also find nothing to write
	for range 3 {
		if err := e.reconcile(); err != nil {
			t.Fatal(err)
		}
	}
	if after, log := e.transport.count(); after != 0 {
		t.Errorf("three reconciles of a Ready cluster made %d writes, want 0: %v", after, log)
	}
	t.Logf("bootstrap took %d writes", before)
}

// The API server drops empty values, and a webhook may override a value. Neither may cause a write in every reconcile.
func TestIneffectiveApplyIsNotRepeated(t *testing.T) {
	t.Parallel()
	e := newEnv(t, 1)
	c := e.cluster(1)
	c.Spec.PodTemplate = &mysqlv1.PodTemplateSpec{Spec: &runtime.RawExtension{Raw: []byte(
		`{"containers":[{"name":"log","image":"busybox","env":[{"name":"A","value":""}],"readinessProbe":{"tcpSocket":{"port":1},"initialDelaySeconds":0}}]}`,
	)}}
	e.create(c)
	e.mustSettle()
}

func TestManualEditsAreReverted(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 3)
	ctx, ns := t.Context(), e.key.Namespace
	service := &corev1.Service{}
	e.must(e.api.Get(ctx, types.NamespacedName{Namespace: ns, Name: naming.ServiceRW(clusterName)}, service))
	service.Spec.Selector[appsv1.StatefulSetPodNameLabel] = "c-1"
	e.must(e.api.Update(ctx, service))
	set := &appsv1.StatefulSet{}
	e.must(e.api.Get(ctx, e.key, set))
	set.Spec.Template.Spec.Containers[0].Command = []string{"sleep"}
	e.must(e.api.Update(ctx, set))
	pod := &corev1.Pod{}
	e.must(e.api.Get(ctx, types.NamespacedName{Namespace: ns, Name: "c-1"}, pod))
	pod.Labels[naming.LabelRole] = naming.RolePrimary
	e.must(e.api.Update(ctx, pod))
	e.must(e.api.Delete(ctx, &corev1.ServiceAccount{Namespace: ns, Name: naming.ServiceAccount(clusterName)}))

	e.mustSettle()

	e.must(e.api.Get(ctx, e.key, set))
	if got := set.Spec.Template.Spec.Containers[0].Command; got[0] == "sleep" {
		t.Errorf("command of the pod template is %v", got)
	}
	e.checkChildren(3)
	e.checkTraffic("c-0")
}

func TestLostSecretsAreRegenerated(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 3)
	passwords := func() map[string]string {
		out := map[string]string{}
		for _, name := range []string{naming.SecretInternal(clusterName), naming.SecretApp(clusterName)} {
			secret := &corev1.Secret{}
			e.must(e.api.Get(t.Context(), types.NamespacedName{Namespace: e.key.Namespace, Name: name}, secret))
			for k, v := range secret.Data {
				out[name+"/"+k] = string(v)
			}
		}
		return out
	}
	before := passwords()
	e.mustSettle()
	if diff := cmp.Diff(before, passwords()); diff != "" {
		t.Errorf("Secrets changed unexpectedly (-before +after):\n%s", diff)
	}
	e.must(e.api.Delete(t.Context(), &corev1.Secret{
		Namespace: e.key.Namespace, Name: naming.SecretInternal(clusterName),
	}))
	e.mustSettle()
	after := passwords()
	key := naming.SecretInternal(clusterName) + "/" + naming.KeyManagerPassword
	if after[key] == "" || after[key] == before[key] {
		t.Errorf("manager password is %q after its Secret was lost", after[key])
	}
	if recorded := drainEvents(e); !slices.ContainsFunc(recorded, func(s string) bool { return strings.Contains(s, "SecretRegenerated") }) {
		t.Errorf("no event reports the lost Secret: %v", recorded)
	}
}

// `kubectl create secret --from-file` keeps the trailing newline. The account's password has none, so the Secret must
// not either.
func TestPasswordOfTheUserIsKept(t *testing.T) {
	t.Parallel()
	e := newEnv(t, 1)
	e.create(&corev1.Secret{
		Namespace: e.key.Namespace, Name: naming.SecretApp(clusterName),
		Data: map[string][]byte{naming.KeyAppPassword: []byte("mine\n")},
	})
	e.create(e.cluster(1))
	e.mustSettle()
	secret := &corev1.Secret{}
	e.must(e.api.Get(t.Context(), types.NamespacedName{Namespace: e.key.Namespace, Name: naming.SecretApp(clusterName)}, secret))
	want := "mysql://app:mine@c-rw." + e.key.Namespace + ".svc:3306/app?ssl-mode=REQUIRED"
	if got := string(secret.Data[naming.KeyAppURI]); got != want || string(secret.Data[naming.KeyAppPassword]) != "mine" {
		t.Errorf("uri is %q, want %q", got, want)
	}
}

func drainEvents(e *env) []string {
	var out []string
	for {
		select {
		case recorded := <-e.sink.Events:
			out = append(out, recorded)
		default:
			return out
		}
	}
}

// Each write of a bootstrap in turn fails with a conflict or loses its response.
func TestAnyWriteMayFailOnce(t *testing.T) {
	t.Parallel()
	for k := 1; ; k++ {
		e := newEnv(t, 1)
		e.transport.faultAt = k
		e.create(e.cluster(1))
		e.mustSettle()
		e.mustBe(mysqlv1.ConditionReady, metav1.ConditionTrue, mysqlv1.ReasonAllInstancesReady)
		e.mustBe(mysqlv1.ConditionUpToDate, metav1.ConditionTrue, mysqlv1.ReasonAllUpToDate)
		e.checkChildren(1)
		if writes, _ := e.transport.count(); writes < k {
			t.Logf("each of %d writes failed once", writes)
			return
		}
	}
}
