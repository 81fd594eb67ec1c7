// SPDX-License-Identifier: Apache-2.0

package router

import (
	"errors"
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	networkingv1ac "k8s.io/client-go/applyconfigurations/networking/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

type (
	policy = networkingv1ac.NetworkPolicyApplyConfiguration
	rule   = networkingv1ac.NetworkPolicyIngressRuleApplyConfiguration
)

// NetworkPolicies returns two policies. The first restricts the router pods as the instances are restricted, because
// any client could otherwise reach the instances through them. The second admits those pods to the instances. existing
// are the policies of the namespace.
func NetworkPolicies(c *mysqlv1.MySQLCluster, existing []networkingv1.NetworkPolicy, instances []corev1.Pod) ([]*policy, error) {
	pods := []labels.Set{resources.Inherited(c).Beneath(podLabels(c))}
	for i := range instances {
		pods = append(pods, instances[i].Labels)
	}
	exposure := resources.ExposureOf(c, existing, pods)
	routers := resources.Sources{Peers: []networkingv1.NetworkPolicyPeer{{PodSelector: &metav1.LabelSelector{MatchLabels: Selector(c)}}}}
	clients, badClients := exposure.Clients(c).Rules(naming.PortRouterWrites, naming.PortRouterReads)
	scrapers, badScrapers := exposure.Scrapers(c).Rules(naming.PortMetrics)
	access, badAccess := routers.Rules(naming.PortMySQL, naming.PortManager, naming.PortProbes) // the last is for HAProxy's checks
	if err := errors.Join(badClients, badScrapers, badAccess); err != nil {
		return nil, err
	}
	return []*policy{
		ingress(c, naming.RouterPolicy(c.Name), Selector(c), slices.Concat(clients, scrapers)),
		ingress(c, naming.RouterAccessPolicy(c.Name), resources.Selector(c), access),
	}, nil
}

func ingress(c *mysqlv1.MySQLCluster, name string, pods map[string]string, rules []*rule) *policy {
	return owned(c, networkingv1ac.NetworkPolicy(name, c.Namespace)).
		WithSpec(networkingv1ac.NetworkPolicySpec().
			WithPodSelector(labelSelector(pods)).
			WithPolicyTypes(networkingv1.PolicyTypeIngress).
			WithIngress(rules...))
}
