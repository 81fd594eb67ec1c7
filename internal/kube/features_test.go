// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/discovery/fake"
	clienttesting "k8s.io/client-go/testing"
	"k8s.io/utils/clock"
)

// OpenShift rejects pods that request the MySQL image's UID. Elsewhere, pods without a UID would run as root.
func TestOpenShiftAssignsUsers(t *testing.T) {
	constraints := []*metav1.APIResourceList{{
		GroupVersion: "security.openshift.io/v1",
		APIResources: []metav1.APIResource{{Name: "securitycontextconstraints", Verbs: metav1.Verbs{"create", "get"}}},
	}}
	for name, test := range map[string]struct {
		resources []*metav1.APIResourceList
		want      bool
	}{
		"OpenShift":       {constraints, true},
		"another cluster": {nil, false},
	} {
		t.Run(name, func(t *testing.T) {
			f := NewFeatures(&fake.FakeDiscovery{Fake: &clienttesting.Fake{Resources: test.resources}}, clock.RealClock{})
			if err := f.Refresh(); err != nil {
				t.Fatal(err)
			}
			if got := f.AssignsUsers(); got != test.want {
				t.Errorf("AssignsUsers() = %t, want %t", got, test.want)
			}
		})
	}
}
