// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestNamespaceAssignsUsersOnlyWithARangeThatApplies(t *testing.T) {
	uids := map[string]string{annotationUIDRange: "1000650000/10000"}
	for _, test := range []struct {
		namespace metav1.ObjectMeta
		want      bool
	}{
		{metav1.ObjectMeta{Name: "shop", Annotations: uids}, true},
		{metav1.ObjectMeta{Name: "shop"}, false},
		{metav1.ObjectMeta{Name: "default", Annotations: uids}, false},
		{metav1.ObjectMeta{Name: "shop", Annotations: uids, Labels: map[string]string{labelRunLevel: "0"}}, false},
	} {
		if got := assignsUsers(&corev1.Namespace{ObjectMeta: test.namespace}); got != test.want {
			t.Errorf("assignsUsers(%+v) = %t, want %t", test.namespace, got, test.want)
		}
	}
}
