// SPDX-License-Identifier: Apache-2.0

package resources

import (
	"errors"
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	metav1ac "k8s.io/client-go/applyconfigurations/meta/v1"
	networkingv1ac "k8s.io/client-go/applyconfigurations/networking/v1"
	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// labelNamespaceName is the label that the API server puts on every namespace.
const labelNamespaceName = "kubernetes.io/metadata.name"

// WantsNetworkPolicies reports whether the operator creates NetworkPolicies for a cluster.
func WantsNetworkPolicies(cluster *mysqlv1.MySQLCluster) bool {
	return ptr.Deref(cluster.Spec.NetworkPolicy.Enabled, true)
}

// NetworkPolicy opens the MySQL and metrics ports to the peers in spec.networkPolicy, and the manager port to the
// cluster's pods, its backup pods and the operator. Unless another policy restricts it, MySQL is open by default,
// because accounts and TLS protect it and the operator does not know the clients.
//
// The probe port needs no rule, because policies do not apply to traffic
// from the pod's own node.
func NetworkPolicy(in Input) (*networkingv1ac.NetworkPolicyApplyConfiguration, error) {
	public, err := publicRules(in.Cluster, in.Exposure)
	if err != nil {
		return nil, err
	}
	policy := Owned(in.Cluster, networkingv1ac.NetworkPolicy(naming.NetworkPolicy(in.Cluster.Name), in.Cluster.Namespace))
	if !in.Exposure.KeepsMySQLOpen {
		policy.WithAnnotations(map[string]string{naming.AnnotationYields: "true"})
	}
	return policy.
		WithSpec(networkingv1ac.NetworkPolicySpec().
			WithPodSelector(metav1ac.LabelSelector().WithMatchLabels(Selector(in.Cluster))).
			WithPolicyTypes(networkingv1.PolicyTypeIngress).
			WithIngress(append(public, managerRule(in))...)), nil
}

type (
	ingressRule = networkingv1ac.NetworkPolicyIngressRuleApplyConfiguration
	policyPeer  = networkingv1ac.NetworkPolicyPeerApplyConfiguration
)

// Rules returns the rule that admits the sources to some ports, or none. A rule without peers would admit every source.
func (s Sources) Rules(ports ...int32) ([]*ingressRule, error) {
	peers, err := Convert[[]*policyPeer](s.Peers)
	if err != nil || !s.All && len(s.Peers) == 0 {
		return nil, err
	}
	rule := networkingv1ac.NetworkPolicyIngressRule().WithFrom(*peers...)
	for _, port := range ports {
		rule.WithPorts(policyPort(port))
	}
	return []*ingressRule{rule}, nil
}

// publicRules returns the rules for the MySQL and metrics ports.
func publicRules(cluster *mysqlv1.MySQLCluster, exposure Exposure) ([]*ingressRule, error) {
	clients, scrapers := exposure.Clients(cluster), exposure.Scrapers(cluster)
	if clients.All && scrapers.All {
		return clients.Rules(naming.PortMySQL, naming.PortBinlog, naming.PortMetrics)
	}
	if !clients.All { // replication, clones and backups use the MySQL port too
		for _, own := range []map[string]string{Selector(cluster), {naming.LabelBackupOf: cluster.Name}} {
			clients.Peers = append(clients.Peers, networkingv1.NetworkPolicyPeer{PodSelector: &metav1.LabelSelector{MatchLabels: own}})
		}
	}
	mysql, badClients := clients.Rules(naming.PortMySQL, naming.PortBinlog)
	metrics, badScrapers := scrapers.Rules(naming.PortMetrics)
	return slices.Concat(mysql, metrics), errors.Join(badClients, badScrapers)
}

func managerRule(in Input) *ingressRule {
	rule := networkingv1ac.NetworkPolicyIngressRule().WithPorts(policyPort(naming.PortManager))
	if in.Platform.OperatorNamespace == "" {
		// The operator runs outside the cluster and cannot be selected by label. Mutual TLS still protects the port.
		return rule
	}
	operator := podPeer(map[string]string{naming.LabelControlPlane: naming.ControlPlane}).
		WithNamespaceSelector(metav1ac.LabelSelector().
			WithMatchLabels(map[string]string{labelNamespaceName: in.Platform.OperatorNamespace}))
	backups := podPeer(map[string]string{naming.LabelBackupOf: in.Cluster.Name})
	return rule.WithFrom(podPeer(Selector(in.Cluster)), operator, backups)
}

func podPeer(labels map[string]string) *policyPeer {
	return networkingv1ac.NetworkPolicyPeer().WithPodSelector(metav1ac.LabelSelector().WithMatchLabels(labels))
}

func policyPort(port int32) *networkingv1ac.NetworkPolicyPortApplyConfiguration {
	return networkingv1ac.NetworkPolicyPort().WithProtocol(corev1.ProtocolTCP).WithPort(intstr.FromInt32(port))
}
