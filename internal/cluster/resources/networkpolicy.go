// SPDX-License-Identifier: Apache-2.0

package resources

import (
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
// cluster's pods, its backup pods and the operator. By default MySQL is unrestricted, because accounts and TLS protect
// it and the operator does not know the clients. The probe port needs no rule, because policies do not apply to traffic
// from the pod's own node.
func NetworkPolicy(in Input) (*networkingv1ac.NetworkPolicyApplyConfiguration, error) {
	public, err := publicRules(in.Cluster)
	if err != nil {
		return nil, err
	}
	return Inherit(in.Cluster, networkingv1ac.NetworkPolicy(naming.NetworkPolicy(in.Cluster.Name), in.Cluster.Namespace)).
		WithLabels(Labels(in.Cluster)).
		WithOwnerReferences(Owner(in.Cluster)).
		WithSpec(networkingv1ac.NetworkPolicySpec().
			WithPodSelector(metav1ac.LabelSelector().WithMatchLabels(Selector(in.Cluster))).
			WithPolicyTypes(networkingv1.PolicyTypeIngress).
			WithIngress(append(public, managerRule(in))...)), nil
}

type (
	ingressRule = networkingv1ac.NetworkPolicyIngressRuleApplyConfiguration
	policyPeer  = networkingv1ac.NetworkPolicyPeerApplyConfiguration
)

// Clients returns the peers that may connect to MySQL, or nil if all may.
func Clients(cluster *mysqlv1.MySQLCluster) []networkingv1.NetworkPolicyPeer {
	clients := slices.Clone(cluster.Spec.NetworkPolicy.Clients)
	if len(clients) == 0 {
		return nil
	}
	// The cluster's own namespace is no tenant, and stays limited to the given peers even if a selector matches it.
	others := metav1.LabelSelectorRequirement{Key: labelNamespaceName, Operator: metav1.LabelSelectorOpNotIn, Values: []string{cluster.Namespace}}
	for _, entry := range cluster.Spec.AllowedNamespaces {
		if selector := entry.Selector.DeepCopy(); selector != nil {
			selector.MatchExpressions = append(selector.MatchExpressions, others)
			clients = append(clients, networkingv1.NetworkPolicyPeer{NamespaceSelector: selector})
		}
	}
	return clients
}

// publicRules returns the rules for the MySQL and metrics ports. A rule without peers admits every source.
func publicRules(cluster *mysqlv1.MySQLCluster) ([]*ingressRule, error) {
	given := cluster.Spec.NetworkPolicy
	if len(given.Clients)+len(given.Metrics) == 0 {
		return []*ingressRule{allow(naming.PortMySQL).WithPorts(policyPort(naming.PortMetrics))}, nil
	}
	clients, err := convert[[]*policyPeer](Clients(cluster))
	if err != nil {
		return nil, err
	}
	scrapers, err := convert[[]*policyPeer](given.Metrics)
	if err != nil {
		return nil, err
	}
	mysql := allow(naming.PortMySQL).WithFrom(*clients...)
	if len(given.Clients) > 0 {
		// Replication, clones and backups use the MySQL port too.
		mysql.WithFrom(instancePeer(cluster), backupPeer(cluster))
	}
	return []*ingressRule{mysql, allow(naming.PortMetrics).WithFrom(*scrapers...)}, nil
}

func managerRule(in Input) *ingressRule {
	rule := allow(naming.PortManager)
	if in.Platform.OperatorNamespace == "" {
		// The operator runs outside the cluster and cannot be selected by label. Mutual TLS still protects the port.
		return rule
	}
	operator := podPeer(map[string]string{naming.LabelControlPlane: naming.ControlPlane}).
		WithNamespaceSelector(metav1ac.LabelSelector().
			WithMatchLabels(map[string]string{labelNamespaceName: in.Platform.OperatorNamespace}))
	return rule.WithFrom(instancePeer(in.Cluster), operator, backupPeer(in.Cluster))
}

func instancePeer(cluster *mysqlv1.MySQLCluster) *policyPeer { return podPeer(Selector(cluster)) }

func backupPeer(cluster *mysqlv1.MySQLCluster) *policyPeer {
	return podPeer(map[string]string{naming.LabelBackupOf: cluster.Name})
}

func podPeer(labels map[string]string) *policyPeer {
	return networkingv1ac.NetworkPolicyPeer().WithPodSelector(metav1ac.LabelSelector().WithMatchLabels(labels))
}

func allow(port int32) *ingressRule {
	return networkingv1ac.NetworkPolicyIngressRule().WithPorts(policyPort(port))
}

func policyPort(port int32) *networkingv1ac.NetworkPolicyPortApplyConfiguration {
	return networkingv1ac.NetworkPolicyPort().WithProtocol(corev1.ProtocolTCP).WithPort(intstr.FromInt32(port))
}
