// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

func trim(t *testing.T, object any) {
	t.Helper()
	for range 2 { // a transform may be repeated
		if _, err := Trim(object); err != nil {
			t.Fatal(err)
		}
	}
}

func TestTrimKeepsAppliedFields(t *testing.T) {
	pod := &corev1.Pod{ManagedFields: []metav1.ManagedFieldsEntry{
		{Manager: "kubelet", Operation: metav1.ManagedFieldsOperationUpdate},
		{Manager: naming.OwnerRole, Operation: metav1.ManagedFieldsOperationApply},
	}}
	if trim(t, pod); len(pod.ManagedFields) != 1 || pod.ManagedFields[0].Manager != naming.OwnerRole {
		t.Errorf("managedFields are %v, want only the applied ones", pod.ManagedFields)
	}
}

func TestTrimKeepsOnlyTheAddressesOfServiceRW(t *testing.T) {
	for service, want := range map[string]int{naming.ServiceRW("db"): 1, naming.ServiceRO("db"): 0} {
		slice := &discoveryv1.EndpointSlice{
			Labels:    map[string]string{naming.LabelCluster: "db", discoveryv1.LabelServiceName: service, "other": ""},
			Endpoints: []discoveryv1.Endpoint{{Addresses: []string{"10.0.0.1"}}},
		}
		if trim(t, slice); len(slice.Labels) != 2 || len(slice.Endpoints) != want || want > 0 && len(slice.Endpoints[0].Addresses) != 1 {
			t.Errorf("%s: the cache holds %v, want two labels and %d addresses", service, slice, want)
		}
	}
}

func TestTrimmedDashboardIsComparedByHash(t *testing.T) {
	text := strings.Repeat("panel ", 100)
	stored := func(name string) *corev1.ConfigMap {
		live := &corev1.ConfigMap{
			Data: map[string]string{"d.json": text},
			Name: name, Namespace: "shop", Labels: map[string]string{naming.LabelCluster: "db"},
			ManagedFields: []metav1.ManagedFieldsEntry{{
				Manager: "owner", Operation: metav1.ManagedFieldsOperationApply, APIVersion: "v1", FieldsType: "FieldsV1",
				FieldsV1: metav1.NewFieldsV1(`{"f:data":{"f:d.json":{}}}`),
			}},
		}
		trim(t, live)
		return live
	}
	if stored("db-config").Data["d.json"] != text {
		t.Error("another ConfigMap lost its data")
	}
	live := stored(naming.Dashboard("db"))
	if len(live.Data["d.json"]) >= len(text) {
		t.Error("the dashboard was not trimmed")
	}
	for desired, wantSame := range map[string]bool{text: true, text + "new": false} {
		want := corev1ac.ConfigMap(live.Name, "shop").WithData(map[string]string{"d.json": desired})
		if same, _, err := isApplied(NewClient(nil, nil), Dashboards(want), live, "owner", want); same != wantSame || err != nil {
			t.Errorf("isApplied() = %t, %v, want %t", same, err, wantSame)
		}
	}
}
