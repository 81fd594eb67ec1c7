// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"bytes"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/pki"
)

// fetch reads an object of the cluster's namespace.
func fetch[T client.Object](e *env, name string, object T) T {
	e.t.Helper()
	e.must(e.api.Get(e.t.Context(), client.ObjectKey{Namespace: e.key.Namespace, Name: name}, object))
	return object
}

// editAndSettle changes the spec and waits until the operator writes nothing more.
func (e *env) editAndSettle(change func(*mysqlv1.MySQLClusterSpec)) {
	e.t.Helper()
	e.edit(func(c *mysqlv1.MySQLCluster) { change(&c.Spec) })
	e.mustSettle()
}

// inherit sets the entries both as inherited labels and as inherited annotations.
func (e *env) inherit(entries map[string]string) {
	e.t.Helper()
	e.editAndSettle(func(s *mysqlv1.MySQLClusterSpec) {
		s.InheritedMetadata = mysqlv1.InheritedMetadata{Labels: entries, Annotations: entries}
	})
}

func checkInherited(t *testing.T, object metav1.Object, want map[string]string, keys ...string) {
	t.Helper()
	for _, key := range keys {
		if label, annotation := object.GetLabels()[key], object.GetAnnotations()[key]; label != want[key] || annotation != want[key] {
			t.Errorf("%T %s: %s is %q as label and %q as annotation, want %q", object, object.GetName(), key, label, annotation, want[key])
		}
	}
}

// allObjects returns every object in the cluster's namespace, of each kind that this controller creates.
func (e *env) allObjects() []client.Object {
	e.t.Helper()
	var all []client.Object
	for _, list := range []client.ObjectList{
		&appsv1.StatefulSetList{}, &corev1.ConfigMapList{}, &corev1.PersistentVolumeClaimList{}, &corev1.PodList{}, &corev1.SecretList{},
		&corev1.ServiceAccountList{}, &corev1.ServiceList{}, &networkingv1.NetworkPolicyList{}, &policyv1.PodDisruptionBudgetList{},
	} {
		e.must(e.api.List(e.t.Context(), list, client.InNamespace(e.key.Namespace)))
		if meta.LenList(list) == 0 {
			e.t.Fatalf("%T is empty", list)
		}
		e.must(meta.EachListItem(list, func(item runtime.Object) error {
			all = append(all, item.(client.Object))
			return nil
		}))
	}
	return all
}

func TestInheritedMetadataFollowsTheSpecWithoutARestart(t *testing.T) {
	t.Parallel()
	const partOf = "app.kubernetes.io/part-of"
	first := map[string]string{"cost-centre": "42", partOf: "shop"}
	e := newEnv(t, 2)
	cluster := e.cluster(2)
	cluster.Spec.InheritedMetadata = mysqlv1.InheritedMetadata{Labels: first, Annotations: first}
	e.create(cluster)
	e.mustSettle()
	set, pods := fetch(e, "c", &appsv1.StatefulSet{}), e.podUIDs()
	checkInherited(t, &set.Spec.VolumeClaimTemplates[0], first, "cost-centre", partOf)
	pvc := fetch(e, "data-c-0", &corev1.PersistentVolumeClaim{})
	pvc.Labels["mine"] = "yes"
	e.must(e.api.Update(t.Context(), pvc))

	for _, want := range []map[string]string{first, {"cost-centre": "43", "team": "db"}, nil} {
		e.inherit(want)
		for _, object := range e.allObjects() {
			checkInherited(t, object, want, "cost-centre", partOf, "team")
		}
		checkInherited(t, &fetch(e, "c", &appsv1.StatefulSet{}).Spec.Template, want, "cost-centre", partOf, "team")
		e.mustBe(mysqlv1.ConditionUpToDate, metav1.ConditionTrue, mysqlv1.ReasonAllUpToDate)
	}
	if !maps.Equal(pods, e.podUIDs()) {
		t.Error("a pod was replaced")
	}
	if fetch(e, pvc.Name, pvc).Labels["mine"] != "yes" {
		t.Error("a label that a user set on a PVC was removed")
	}
}

func TestSpecificMetadataTakesPrecedenceOverInherited(t *testing.T) {
	t.Parallel()
	own := map[string]string{"app.kubernetes.io/part-of": "own"}
	e := newEnv(t, 1)
	cluster := e.cluster(1)
	cluster.Spec.PodTemplate = &mysqlv1.PodTemplateSpec{Labels: own, Annotations: own}
	cluster.Spec.Services.RW.Annotations = own
	e.create(cluster)
	e.mustSettle()
	for _, inherited := range []map[string]string{{"app.kubernetes.io/part-of": "inherited"}, nil} {
		e.inherit(inherited)
		checkInherited(t, fetch(e, "c-0", &corev1.Pod{}), own, "app.kubernetes.io/part-of")
		if got := fetch(e, "c-rw", &corev1.Service{}).Annotations; !maps.Equal(got, own) {
			t.Errorf("the Service has the annotations %v, want %v", got, own)
		}
	}
}

func TestServiceKeepsItsNodePortAndItsPrimary(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 1)
	expose := func(rw mysqlv1.ServiceSpec) *corev1.Service {
		e.editAndSettle(func(s *mysqlv1.MySQLClusterSpec) { s.Services.RW = rw })
		if primary := e.writesGoTo(); primary != "c-0" {
			t.Errorf("the Service selects %q", primary)
		}
		return fetch(e, "c-rw", &corev1.Service{})
	}
	port := expose(mysqlv1.ServiceSpec{Type: corev1.ServiceTypeNodePort}).Spec.Ports[0].NodePort
	e.restart(0)
	balanced := expose(mysqlv1.ServiceSpec{
		Type: corev1.ServiceTypeLoadBalancer, LoadBalancerSourceRanges: []string{"203.0.113.0/24"}, Annotations: map[string]string{"internal": "true"},
	})
	if port == 0 || balanced.Spec.Ports[0].NodePort != port || balanced.Spec.Type != corev1.ServiceTypeLoadBalancer ||
		len(balanced.Spec.LoadBalancerSourceRanges) != 1 || balanced.Annotations["internal"] != "true" {
		t.Errorf("after node port %d the Service is %+v", port, balanced)
	}
	if plain := expose(mysqlv1.ServiceSpec{}); plain.Spec.Type != corev1.ServiceTypeClusterIP || len(plain.Annotations) > 0 {
		t.Errorf("without spec.services the Service is %+v", plain)
	}
	e.editAndSettle(func(s *mysqlv1.MySQLClusterSpec) {
		s.Services.RO = mysqlv1.ServiceSpec{Type: corev1.ServiceTypeNodePort, NodePort: port}
	})
	if got := fetch(e, "c-ro", &corev1.Service{}).Spec.Ports[0].NodePort; got != port {
		t.Errorf("the -ro Service has node port %d, want %d", got, port)
	}
	if events := strings.Join(drainEvents(e), "\n"); strings.Contains(events, "ServiceTypeReverted") {
		t.Errorf("a change of the spec was reported as reverted: %s", events)
	}
}

func TestPatchedServiceTypeIsRevertedWithAWarning(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 1)
	patch := client.RawPatch(types.MergePatchType, []byte(`{"spec":{"type":"NodePort"}}`))
	e.must(e.api.Patch(t.Context(), fetch(e, "c-rw", &corev1.Service{}), patch))
	e.mustSettle()
	if got := fetch(e, "c-rw", &corev1.Service{}).Spec.Type; got != corev1.ServiceTypeClusterIP {
		t.Errorf("the Service has type %s", got)
	}
	if events := strings.Join(drainEvents(e), "\n"); !strings.Contains(events, "c-rw to type NodePort; set the type in spec.services") {
		t.Errorf("no event names the remedy: %s", events)
	}
}

func TestCertificateHasExtraNamesAndTheClusterDomain(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 1)
	stored := func() []byte { return fetch(e, "c-tls", &corev1.Secret{}).Data[naming.CertKey("c-0")] }
	validFor := func(host string) bool {
		cert, err := pki.ParseCertificate(stored())
		e.must(err)
		return cert.VerifyHostname(host) == nil
	}
	pods := e.podUIDs()
	e.r.Platform.ClusterDomain = "corp.example"
	e.editAndSettle(func(s *mysqlv1.MySQLClusterSpec) {
		s.TLS.ExtraDNSNames = []string{"db.example.com", "*.db.example.com"}
	})
	for _, host := range []string{"db.example.com", "ro.db.example.com", "c-rw", "c-rw." + e.key.Namespace + ".svc.corp.example"} {
		if !validFor(host) {
			t.Errorf("the certificate is not valid for %s", host)
		}
	}
	before := stored()
	e.editAndSettle(func(s *mysqlv1.MySQLClusterSpec) { slices.Reverse(s.TLS.ExtraDNSNames) })
	if !bytes.Equal(before, stored()) {
		t.Error("the order of the names caused a new certificate")
	}

	// No webhook runs here, so a name that no certificate can hold is stored.
	e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.TLS.ExtraDNSNames = []string{"bücher.example"} })
	e.clock.SetTime(e.clock.Now().Add(80 * 24 * time.Hour))
	_ = e.settle() // reports the invalid spec
	e.mustBe(mysqlv1.ConditionUpToDate, metav1.ConditionFalse, mysqlv1.ReasonInvalidSpec)
	if bytes.Equal(before, stored()) || !validFor("db.example.com") {
		t.Error("with an invalid name in the spec, the certificate was not renewed with its previous names")
	}
	e.editAndSettle(func(s *mysqlv1.MySQLClusterSpec) { s.TLS.ExtraDNSNames = nil })
	if validFor("db.example.com") || !maps.Equal(pods, e.podUIDs()) {
		t.Error("a removed name is still in the certificate, or a pod was replaced")
	}
}

// admittedPorts returns the ports that a policy opens to a pod of its own namespace.
func admittedPorts(e *env, policy *networkingv1.NetworkPolicy, pod labels.Set) []int {
	var ports []int
	for _, rule := range policy.Spec.Ingress {
		selects := func(peer networkingv1.NetworkPolicyPeer) bool {
			selector, err := metav1.LabelSelectorAsSelector(peer.PodSelector)
			e.must(err)
			return peer.NamespaceSelector == nil && selector.Matches(pod)
		}
		if len(rule.From) == 0 || slices.ContainsFunc(rule.From, selects) {
			for _, port := range rule.Ports {
				ports = append(ports, port.Port.IntValue())
			}
		}
	}
	return ports
}

func TestNetworkPolicyOpensNothingThatAnotherOneRestricts(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 1)
	expect := func(what string, reason mysqlv1.Reason, want ...int) {
		t.Helper()
		e.mustSettle()
		policy := fetch(e, "c", &networkingv1.NetworkPolicy{})
		if got := admittedPorts(e, policy, labels.Set{"app": "other"}); !slices.Equal(got, want) {
			t.Errorf("%s: any pod reaches %v, want %v", what, got, want)
		}
		if got := admittedPorts(e, policy, labels.Set{naming.LabelBackupOf: "c"}); !slices.Contains(got, naming.PortMySQL) {
			t.Errorf("%s: a backup pod reaches only %v", what, got)
		}
		got := meta.FindStatusCondition(fetch(e, "c", &mysqlv1.MySQLCluster{}).Status.Conditions, string(mysqlv1.ConditionNetworkRestricted))
		if ptr.Deref(got, metav1.Condition{}).Reason != string(reason) {
			t.Errorf("%s: the condition is %+v, want the reason %q", what, got, reason)
		}
	}
	policy := func(name string, kind networkingv1.PolicyType, pods map[string]string) *networkingv1.NetworkPolicy {
		p := &networkingv1.NetworkPolicy{Namespace: e.key.Namespace, Name: name}
		p.Spec.PolicyTypes, p.Spec.PodSelector.MatchLabels = []networkingv1.PolicyType{kind}, pods
		e.create(p)
		return p
	}
	policy("egress", networkingv1.PolicyTypeEgress, nil)
	policy("web", networkingv1.PolicyTypeIngress, map[string]string{"app": "web"})
	expect("unrelated policies", "", naming.PortMySQL, naming.PortBinlog, naming.PortMetrics)
	one := policy("one", networkingv1.PolicyTypeIngress, map[string]string{naming.LabelRole: naming.RolePrimary})
	expect("a policy for the primary", mysqlv1.ReasonOtherPolicy)
	e.must(e.api.Delete(t.Context(), one))
	expect("without it", "", naming.PortMySQL, naming.PortBinlog, naming.PortMetrics)

	earlier := fetch(e, "c", &networkingv1.NetworkPolicy{})
	earlier.Annotations = nil // as release 0.5.0 wrote it
	e.must(e.api.Update(t.Context(), earlier))
	policy("deny", networkingv1.PolicyTypeIngress, nil)
	expect("an existing cluster", mysqlv1.ReasonOpenToAllSources, naming.PortMySQL, naming.PortBinlog)
	e.editAndSettle(func(s *mysqlv1.MySQLClusterSpec) {
		s.NetworkPolicy.Clients = []networkingv1.NetworkPolicyPeer{{PodSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"app": "shop"}}}}
	})
	expect("with clients", mysqlv1.ReasonOtherPolicy)
	e.editAndSettle(func(s *mysqlv1.MySQLClusterSpec) { s.NetworkPolicy.Clients = nil })
	expect("without clients again", mysqlv1.ReasonOtherPolicy)
}

func TestNetworkPolicyCanBeNarrowedAndDisabled(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 1)
	open := fetch(e, "c", &networkingv1.NetworkPolicy{})
	peers := func(app string) []networkingv1.NetworkPolicyPeer {
		return []networkingv1.NetworkPolicyPeer{{PodSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"app": app}}}}
	}
	own := []int{naming.PortMySQL, naming.PortBinlog, naming.PortManager}
	for _, test := range []struct {
		spec mysqlv1.NetworkPolicySpec
		want map[string][]int
	}{
		{mysqlv1.NetworkPolicySpec{}, map[string][]int{"app=other": {naming.PortMySQL, naming.PortBinlog, naming.PortMetrics}}},
		{mysqlv1.NetworkPolicySpec{Clients: peers("shop")}, map[string][]int{"app=other": {naming.PortMetrics}}},
		{mysqlv1.NetworkPolicySpec{Metrics: peers("prometheus")}, map[string][]int{"app=other": {naming.PortMySQL, naming.PortBinlog}}},
		{mysqlv1.NetworkPolicySpec{Clients: peers("shop"), Metrics: peers("prometheus")}, map[string][]int{
			"app=other": nil, "app=shop": {naming.PortMySQL, naming.PortBinlog}, "app=prometheus": {naming.PortMetrics},
			naming.LabelCluster + "=c": own, naming.LabelBackupOf + "=c": own, naming.LabelCluster + "=other": nil,
		}},
	} {
		e.editAndSettle(func(s *mysqlv1.MySQLClusterSpec) { s.NetworkPolicy = test.spec })
		policy := fetch(e, "c", &networkingv1.NetworkPolicy{})
		for pod, want := range test.want {
			key, value, _ := strings.Cut(pod, "=")
			if got := admittedPorts(e, policy, labels.Set{key: value}); !slices.Equal(got, want) {
				t.Errorf("%+v admits %s to %v, want %v", test.spec, pod, got, want)
			}
		}
		if diff := cmp.Diff(open.Spec.Ingress[1], policy.Spec.Ingress[len(policy.Spec.Ingress)-1]); diff != "" {
			t.Errorf("the rule for the operator changed (-want +got):\n%s", diff)
		}
	}
	e.editAndSettle(func(s *mysqlv1.MySQLClusterSpec) { s.NetworkPolicy = mysqlv1.NetworkPolicySpec{Enabled: new(false)} })
	if err := e.api.Get(t.Context(), e.key, &networkingv1.NetworkPolicy{}); !apierrors.IsNotFound(err) {
		t.Fatalf("reading the disabled policy gives %v", err)
	}
	e.create(&networkingv1.NetworkPolicy{Namespace: e.key.Namespace, Name: "c"})
	e.mustSettle()
	fetch(e, "c", &networkingv1.NetworkPolicy{}) // the user's own policy stays
}

func TestObjectSettingsAreRejectedWithoutTheWebhook(t *testing.T) {
	c, namespace := server.Client(t), server.Namespace(t)
	for spec, want := range map[string]string{
		`{"services":{"rw":{"loadBalancerSourceRanges":["10.0.0.0/8"]}}}`:             "requires type LoadBalancer",
		`{"services":{"ro":{"nodePort":30306}}}`:                                      "nodePort requires type",
		`{"networkPolicy":{"clients":[]}}`:                                            "at least 1 items",
		`{"networkPolicy":{"enabled":false,"metrics":[{"podSelector":{}}]}}`:          "have no effect",
		`{"inheritedMetadata":{"labels":{"mysql.keelson.dev/role":"primary"}}}`:       "reserved for the operator",
		`{"inheritedMetadata":{"labels":{"statefulset.kubernetes.io/pod-name":"a"}}}`: "Kubernetes sets this label",
	} {
		cluster := plain(namespace)
		if err := c.Create(t.Context(), cluster); err != nil {
			t.Fatal(err)
		}
		mustRefuse(t, c.Patch(t.Context(), cluster, client.RawPatch(types.MergePatchType, []byte(`{"spec":`+spec+`}`))), want)
	}
}

func TestPodsHaveAUserUnlessTheNamespaceAssignsOne(t *testing.T) {
	t.Parallel()
	for uids, wantUser := range map[string]bool{"": true, "1000650000/10000": false} {
		e := newEnv(t, 1)
		e.r.Platform.AssignsUsers = true
		namespace := &corev1.Namespace{}
		e.must(e.api.Get(t.Context(), client.ObjectKey{Name: e.key.Namespace}, namespace))
		namespace.Annotations = map[string]string{"openshift.io/sa.scc.uid-range": uids}
		e.must(e.api.Update(t.Context(), namespace))
		e.create(e.cluster(1))
		e.must(e.reconcile())
		security := fetch(e, "c", &appsv1.StatefulSet{}).Spec.Template.Spec.SecurityContext
		if (security.RunAsUser != nil) != wantUser || (security.FSGroup != nil) != wantUser {
			t.Errorf("with the UID range %q the pods have %+v", uids, security)
		}
	}
}
