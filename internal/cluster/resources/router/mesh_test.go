// SPDX-License-Identifier: Apache-2.0

package router

import (
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	networkingv1 "k8s.io/api/networking/v1"
	"sigs.k8s.io/yaml"

	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/task/backuppod"
)

func TestDocumentedMeshPoliciesCoverEveryIsolatedPod(t *testing.T) {
	_, section, _ := strings.Cut(string(must(os.ReadFile("../../../../docs/configuration.md"))), "### Service mesh")
	_, block, _ := strings.Cut(section, "```yaml")
	block, _, _ = strings.Cut(block, "```")
	in := input(t, "{}")
	in.Cluster.Name = "my-cluster"
	closed := append(must(NetworkPolicies(in.Cluster)), must(resources.NetworkPolicy(in)), backuppod.NetworkPolicy(in))
	for document := range strings.SplitSeq(block, "---") {
		var mesh networkingv1.NetworkPolicy
		if err := yaml.UnmarshalStrict([]byte(document), &mesh); err != nil {
			t.Fatal(err)
		}
		closed = slices.DeleteFunc(closed, func(p *policy) bool {
			return maps.Equal(p.Spec.PodSelector.MatchLabels, mesh.Spec.PodSelector.MatchLabels) &&
				mesh.Spec.Ingress[0].Ports[0].Port.IntValue() == 15008
		})
	}
	for _, p := range closed {
		t.Errorf("the manual does not open the mesh's port on the pods of NetworkPolicy %s", *p.Name)
	}
}
