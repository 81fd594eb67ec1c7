// SPDX-License-Identifier: Apache-2.0

package resources

import (
	"slices"

	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// Exposure decides whom the NetworkPolicies admit where spec.networkPolicy names no peers. Policies add up, so a rule
// for all sources would cancel the restrictions of every other policy.
type Exposure struct {
	// Others names the other ingress policies that select a pod of the cluster, in order.
	Others []string
	// KeepsMySQLOpen is true if an earlier release has admitted all clients, on which applications may rely.
	KeepsMySQLOpen bool
}

// ExposureOf takes the policies of the cluster's namespace, and the labels of its existing pods.
func ExposureOf(cluster *mysqlv1.MySQLCluster, policies []networkingv1.NetworkPolicy, existing []labels.Set) Exposure {
	// A policy must also count before the first pod exists, and while there is no primary.
	template := Inherited(cluster).Beneath(podLabels(cluster))
	pods := append(slices.Clone(existing), template, labels.Merge(template, labels.Set{naming.LabelRole: naming.RolePrimary}))
	var e Exposure
	for i := range policies {
		switch p := &policies[i]; {
		case !IsOwnPolicy(p) || p.Labels[naming.LabelCluster] != cluster.Name:
			if restricts(p, pods) {
				e.Others = append(e.Others, p.Name)
			}
		case p.Name == naming.NetworkPolicy(cluster.Name):
			e.KeepsMySQLOpen = p.Annotations[naming.AnnotationYields] == "" && len(cluster.Spec.NetworkPolicy.Clients) == 0
		}
	}
	slices.Sort(e.Others)
	return e
}

// IsOwnPolicy reports whether the operator has created a NetworkPolicy for a cluster.
func IsOwnPolicy(policy metav1.Object) bool {
	cluster := policy.GetLabels()[naming.LabelCluster]
	return cluster != "" && slices.Contains([]string{
		naming.NetworkPolicy(cluster), naming.BackupNetworkPolicy(cluster), naming.RouterPolicy(cluster), naming.RouterAccessPolicy(cluster),
	}, policy.GetName())
}

func restricts(policy *networkingv1.NetworkPolicy, pods []labels.Set) bool {
	selector, invalid := metav1.LabelSelectorAsSelector(&policy.Spec.PodSelector)
	return invalid == nil && slices.Contains(policy.Spec.PolicyTypes, networkingv1.PolicyTypeIngress) &&
		slices.ContainsFunc(pods, func(pod labels.Set) bool { return selector.Matches(pod) })
}

// Sources are those that may connect to a port.
type Sources struct {
	All   bool
	Peers []networkingv1.NetworkPolicyPeer
}

// Clients returns the sources that may connect to MySQL, apart from the cluster's own pods.
func (e Exposure) Clients(cluster *mysqlv1.MySQLCluster) Sources {
	peers := slices.Clone(cluster.Spec.NetworkPolicy.Clients)
	if len(peers) == 0 && (len(e.Others) == 0 || e.KeepsMySQLOpen) {
		return Sources{All: true}
	}
	// The cluster's own namespace is no tenant, and stays limited to the given peers even if a selector matches it.
	others := metav1.LabelSelectorRequirement{Key: labelNamespaceName, Operator: metav1.LabelSelectorOpNotIn, Values: []string{cluster.Namespace}}
	for _, entry := range cluster.Spec.AllowedNamespaces {
		if selector := entry.Selector.DeepCopy(); selector != nil {
			selector.MatchExpressions = append(selector.MatchExpressions, others)
			peers = append(peers, networkingv1.NetworkPolicyPeer{NamespaceSelector: selector})
		}
	}
	return Sources{Peers: peers}
}

// Scrapers returns the sources that may read the metrics.
func (e Exposure) Scrapers(cluster *mysqlv1.MySQLCluster) Sources {
	peers := cluster.Spec.NetworkPolicy.Metrics
	return Sources{All: len(peers)+len(e.Others) == 0, Peers: peers}
}
