// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/util/validation/field"
	"sigs.k8s.io/yaml"
)

// withSpec merges YAML into the spec.
func withSpec(text string) func(*spec) {
	return func(s *spec) {
		if err := yaml.UnmarshalStrict([]byte(text), s); err != nil {
			panic(err) // the text is a constant of the test
		}
	}
}

func objectRows() map[string]row {
	const rw, clients, labels = "spec.services.rw.", "spec.networkPolicy.clients[0]", "spec.inheritedMetadata.labels"
	const ranges = "services: {rw: {type: LoadBalancer, loadBalancerSourceRanges: "
	return map[string]row{
		"source ranges without a load balancer": {
			withSpec("services: {rw: {type: NodePort, loadBalancerSourceRanges: [10.0.0.0/8]}}"), rw + "loadBalancerSourceRanges", messageSourceRanges,
		},
		"an address as source range":    {withSpec(ranges + "[10.0.0.7]}}"), rw + "loadBalancerSourceRanges[0]", messageCIDR},
		"a source range with host bits": {withSpec(ranges + "[10.0.0.7/8]}}"), rw + "loadBalancerSourceRanges[0]", messageCIDR},
		"a node port on ClusterIP":      {withSpec("services: {rw: {nodePort: 30306}}"), rw + "nodePort", messageNodePort},
		"one node port twice": {
			withSpec("services: {rw: {type: NodePort, nodePort: 30306}, ro: {type: NodePort, nodePort: 30306}}"), "spec.services.ro.nodePort", messageNodePortTwice,
		},
		"a reserved Service annotation": {
			withSpec("services: {rw: {annotations: {mysql.keelson.dev/a: b}}}"), rw + "annotations[mysql.keelson.dev/a]", messageAnnotations,
		},
		"peers of a disabled policy": {
			withSpec("networkPolicy: {enabled: false, clients: [{podSelector: {}}]}"), "spec.networkPolicy.enabled", messagePolicyDisabled,
		},
		"an empty peer":       {withSpec("networkPolicy: {metrics: [{}]}"), "spec.networkPolicy.metrics[0]", messagePeer},
		"a peer of two kinds": {withSpec("networkPolicy: {clients: [{podSelector: {}, ipBlock: {cidr: 10.0.0.0/8}}]}"), clients, messagePeer},
		"a host name as CIDR": {withSpec("networkPolicy: {clients: [{ipBlock: {cidr: office}}]}"), clients + ".ipBlock.cidr", messageCIDR},
		"an exception outside the block": {
			withSpec("networkPolicy: {clients: [{ipBlock: {cidr: 10.0.0.0/8, except: [11.0.0.0/16]}}]}"), clients + ".ipBlock.except[0]", messageExcept,
		},
		"the operator's TLS Secret": {withSpec("tls: {secretRef: {name: db-tls}}"), "spec.tls.secretRef.name", messageOwnTLSSecret},
		"a DNS name with a port":    {withSpec("tls: {extraDNSNames: ['db.example.com:3306']}"), "spec.tls.extraDNSNames[0]", messageDNSName},
		"a DNS name beyond ASCII":   {withSpec("tls: {extraDNSNames: [bücher.example]}"), "spec.tls.extraDNSNames[0]", messageDNSName},
		"an IP address as DNS name": {withSpec("tls: {extraDNSNames: [203.0.113.7]}"), "spec.tls.extraDNSNames[0]", messageIPAddress},
		"an inherited operator label": {
			withSpec("inheritedMetadata: {labels: {app.kubernetes.io/managed-by: Helm}}"), labels + "[app.kubernetes.io/managed-by]", messageLabels,
		},
		"the label that selects the primary": {
			withSpec("inheritedMetadata: {labels: {statefulset.kubernetes.io/pod-name: db-0}}"), labels + "[statefulset.kubernetes.io/pod-name]", messageControllerLabel,
		},
	}
}

func TestInvalidObjectSettingsAreRejected(t *testing.T) {
	t.Parallel()
	for name, r := range objectRows() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := valid()
			r.change(&c.Spec)
			one(t, Validate(c), r)
		})
	}
}

func TestOrdinaryObjectSettingsAreAccepted(t *testing.T) {
	t.Parallel()
	c := valid()
	withSpec(`
services:
  rw: {type: LoadBalancer, nodePort: 30306, loadBalancerSourceRanges: [10.0.0.0/8, "2001:db8::/32"]}
  ro: {type: NodePort, annotations: {example.com/internal: "true"}}
networkPolicy:
  clients: [{podSelector: {}}, {ipBlock: {cidr: 10.0.0.0/8, except: [10.1.0.0/16]}}]
tls: {extraDNSNames: [db.example.com, "*.db.example.com", localhost]}
inheritedMetadata: {labels: {app.kubernetes.io/part-of: shop, app.kubernetes.io/instance: shop}}
podTemplate: {labels: {app.kubernetes.io/part-of: shop, app.kubernetes.io/version: "1"}}
`)(&c.Spec)
	if errs := ValidateCreate(c); len(errs) > 0 {
		t.Error(errs.ToAggregate())
	}
}

func TestLabelThatTracksTheClusterIsNotInherited(t *testing.T) {
	t.Parallel()
	old, c := valid(), valid()
	c.Labels = map[string]string{"app.kubernetes.io/instance": "shop"}
	c.Spec.InheritedMetadata.Labels = c.Labels
	for _, errs := range []field.ErrorList{ValidateCreate(c), ValidateUpdate(old, c)} {
		if len(errs) != 1 || !strings.Contains(errs[0].Detail, "podTemplate.labels") {
			t.Errorf("got %v, want a refusal with the remedy", errs)
		}
	}
	changed := c.DeepCopy()
	changed.Spec.DeletionProtection = true
	if errs := slices.Concat(Validate(c), ValidateUpdate(c, changed)); len(errs) > 0 {
		t.Errorf("a stored cluster gets %v", errs)
	}
}
