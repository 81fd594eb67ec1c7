// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// syncEndpoints does what the EndpointSlice controller does for the -rw Service, and reports whether it wrote.
func (e *env) syncEndpoints() bool {
	e.t.Helper()
	service, pod, slice := &corev1.Service{}, &corev1.Pod{}, &discoveryv1.EndpointSlice{}
	get := func(name string, into client.Object) {
		e.must(client.IgnoreNotFound(e.api.Get(e.t.Context(), client.ObjectKey{Namespace: e.key.Namespace, Name: name}, into)))
	}
	get(naming.ServiceRW(e.key.Name), service)
	selected := service.Spec.Selector[appsv1.StatefulSetPodNameLabel]
	if e.endpointsStall || selected == "" {
		return false
	}
	get(selected, pod)
	get(service.Name, slice)
	var want []discoveryv1.Endpoint
	if pod.Status.PodIP != "" {
		want = []discoveryv1.Endpoint{{Addresses: []string{pod.Status.PodIP}}}
	}
	if equality.Semantic.DeepEqual(slice.Endpoints, want) {
		return false
	}
	if slice.Endpoints = want; slice.Name != "" {
		e.must(e.api.Update(e.t.Context(), slice))
		return true
	}
	slice.ObjectMeta = metav1.ObjectMeta{Namespace: service.Namespace, Name: service.Name, Labels: service.Labels}
	slice.Labels[discoveryv1.LabelServiceName], slice.AddressType = service.Name, discoveryv1.AddressTypeIPv4
	e.create(slice)
	return true
}

func TestAvailableFollowsTheEndpoints(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 3)
	e.endpointsStall = true
	e.ask(mysqlv1.PromoteRequest{ID: "r1", Object: string(e.get().UID), Instance: "c-1"})
	for range 20 {
		_, err := e.round()
		e.must(err)
		if c := e.condition(mysqlv1.ConditionAvailable); c.Message == "c-1 accepts writes" {
			t.Fatalf("Available is %+v while the -rw Service leads to c-0", c)
		}
	}
	if ha := e.get().Status.HA; ha.Primary != "c-1" || !ha.Opened {
		t.Fatalf("status.ha is %+v, want c-1 to be open", ha)
	}
	e.mustBe(mysqlv1.ConditionAvailable, metav1.ConditionFalse, mysqlv1.ReasonEndpointsOutdated)
	e.mustBe(mysqlv1.ConditionReady, metav1.ConditionFalse, mysqlv1.ReasonEndpointsOutdated)

	e.endpointsStall = false
	e.mustSettle()
	e.mustBe(mysqlv1.ConditionAvailable, metav1.ConditionTrue, mysqlv1.ReasonPrimaryOpen)
}
