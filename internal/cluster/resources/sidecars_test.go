// SPDX-License-Identifier: Apache-2.0

package resources

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	"sigs.k8s.io/yaml"
)

func podWithSidecar[T any](t *testing.T, securityContext string) *T {
	t.Helper()
	container, pod := "[{name: shipper, securityContext: "+securityContext+"}]", new(T)
	if err := yaml.UnmarshalStrict([]byte("{containers: "+container+", initContainers: "+container+"}"), pod); err != nil {
		t.Fatal(err)
	}
	return pod
}

func TestAddedContainersGetRestrictedDefaults(t *testing.T) {
	const restricted = "{allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}"
	for name, test := range map[string]struct{ given, existing, want string }{
		"no security context": {given: "null", want: restricted},
		"only a user":         {given: "{runAsUser: 7}", want: "{runAsUser: 7, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}"},
		"a low port": {
			given: "{capabilities: {add: [NET_BIND_SERVICE]}}",
			want:  "{allowPrivilegeEscalation: false, capabilities: {add: [NET_BIND_SERVICE], drop: [ALL]}}",
		},
		"its own choices":           {given: "{allowPrivilegeEscalation: true, capabilities: {drop: [NET_RAW]}}"},
		"privileged":                {given: "{privileged: true}"},
		"root":                      {given: "{runAsUser: 0, runAsNonRoot: false}"},
		"a capability":              {given: "{capabilities: {add: [SYS_ADMIN]}}"},
		"running without defaults":  {given: "null", existing: "null"},
		"running with the defaults": {given: "null", existing: restricted, want: restricted},
	} {
		t.Run(name, func(t *testing.T) {
			var existing []*corev1.PodSpec
			if test.existing != "" {
				existing = append(existing, podWithSidecar[corev1.PodSpec](t, test.existing))
			}
			if test.want == "" {
				test.want = test.given
			}
			got := podWithSidecar[corev1ac.PodSpecApplyConfiguration](t, test.given)
			SecureAddedContainers(got, existing)
			if diff := cmp.Diff(podWithSidecar[corev1ac.PodSpecApplyConfiguration](t, test.want), got); diff != "" {
				t.Errorf("pod mismatch (-want +got):\n%s", diff)
			}
		})
	}
}
