// SPDX-License-Identifier: Apache-2.0

package router

import (
	"bytes"
	"testing"

	"github.com/google/go-cmp/cmp"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/yaml"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/testing/golden"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func input(t *testing.T, spec string) resources.Input {
	t.Helper()
	c := &mysqlv1.MySQLCluster{}
	c.Namespace, c.Name, c.UID = "shop", "db", "uid"
	if err := yaml.UnmarshalStrict([]byte(spec), &c.Spec); err != nil {
		t.Fatal(err)
	}
	return resources.Input{Cluster: c, Platform: resources.Platform{OperatorImage: "example.com/operator:1"}}
}

func manifests(in resources.Input) []byte {
	c := in.Cluster
	objects := []any{must(Deployment(in)), Service(c), PodDisruptionBudget(c)}
	if c.Spec.Router.MaxReplicas != nil {
		objects = append(objects, Autoscaler(c))
	}
	for _, p := range must(NetworkPolicies(c, nil, nil)) {
		objects = append(objects, p)
	}
	documents := make([][]byte, 0, len(objects))
	for _, o := range objects {
		documents = append(documents, must(yaml.Marshal(o)))
	}
	return bytes.Join(documents, []byte("---\n"))
}

func TestRouterIsClosedByAPolicyForItOrForTheInstances(t *testing.T) {
	c := input(t, `router: {}`).Cluster
	for _, pods := range []map[string]string{Selector(c), resources.Selector(c)} {
		var other networkingv1.NetworkPolicy
		other.Spec.PodSelector.MatchLabels, other.Spec.PolicyTypes = pods, []networkingv1.PolicyType{networkingv1.PolicyTypeIngress}
		if rules := must(NetworkPolicies(c, []networkingv1.NetworkPolicy{other}, nil))[0].Spec.Ingress; len(rules) > 0 {
			t.Errorf("with a policy for %v, the router has the rules %s", pods, must(yaml.Marshal(rules)))
		}
	}
}

func TestObjectsMatchTheGoldenFiles(t *testing.T) {
	minimal := input(t, `router: {}`)
	golden.Compare(t, "testdata/minimal.golden.yaml", manifests(minimal))

	full := input(t, `
router: {replicas: 3, maxReplicas: 6, targetCPU: 50, image: example.com/haproxy:3, resources: {limits: {cpu: 1500m}}}
imagePullSecrets: [{name: pull}]
placement: {nodeSelector: {pool: db}, tolerations: [{key: db, operator: Exists}]}
networkPolicy: {clients: [{podSelector: {matchLabels: {app: shop}}}], metrics: [{namespaceSelector: {}}]}
inheritedMetadata: {labels: {team: a}, annotations: {note: b}}`)
	full.Platform.AssignsUsers = true
	golden.Compare(t, "testdata/full.golden.yaml", manifests(full))
}

func TestScalingDoesNotChangeThePodTemplate(t *testing.T) {
	template := func(in resources.Input) any { return must(Deployment(in)).Spec.Template }
	scaled := input(t, `{replicas: 9, readReplicas: 8, replication: {maxLag: 1m}, router: {replicas: 5, maxReplicas: 9}}`)
	if diff := cmp.Diff(template(input(t, `{replicas: 1, router: {}}`)), template(scaled)); diff != "" {
		t.Error(diff)
	}
}

func TestRouterPodsAreNotSelectedAsInstances(t *testing.T) {
	c := input(t, `router: {}`).Cluster
	if labels.SelectorFromSet(resources.Selector(c)).Matches(labels.Set(podLabels(c))) {
		t.Errorf("the instances' selector matches %v", podLabels(c))
	}
}
