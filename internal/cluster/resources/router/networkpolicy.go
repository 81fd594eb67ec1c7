// SPDX-License-Identifier: Apache-2.0

package router

import (
	"errors"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	networkingv1ac "k8s.io/client-go/applyconfigurations/networking/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

type (
	policy = networkingv1ac.NetworkPolicyApplyConfiguration
	rule   = networkingv1ac.NetworkPolicyIngressRuleApplyConfiguration
	peers  = []*networkingv1ac.NetworkPolicyPeerApplyConfiguration
)

// NetworkPolicies returns two policies. The first applies spec.networkPolicy to the router pods, through which any
// client could otherwise reach the instances. The second admits those pods to the instances.
func NetworkPolicies(c *mysqlv1.MySQLCluster) ([]*networkingv1ac.NetworkPolicyApplyConfiguration, error) {
	clients, badClients := convert[peers](resources.Clients(c))
	scrapers, badScrapers := convert[peers](c.Spec.NetworkPolicy.Metrics)
	if err := errors.Join(badClients, badScrapers); err != nil {
		return nil, err
	}
	routers := peers{networkingv1ac.NetworkPolicyPeer().WithPodSelector(labelSelector(Selector(c)))}
	return []*policy{
		ingress(c, naming.RouterPolicy(c.Name), Selector(c),
			allow(clients, naming.PortRouterWrites, naming.PortRouterReads), allow(scrapers, naming.PortMetrics)),
		ingress(c, naming.RouterAccessPolicy(c.Name), resources.Selector(c), allow(routers, naming.PortMySQL, naming.PortProbes)),
	}, nil
}

func ingress(c *mysqlv1.MySQLCluster, name string, pods map[string]string, rules ...*rule) *policy {
	return owned(c, networkingv1ac.NetworkPolicy(name, c.Namespace)).
		WithSpec(networkingv1ac.NetworkPolicySpec().
			WithPodSelector(labelSelector(pods)).
			WithPolicyTypes(networkingv1.PolicyTypeIngress).
			WithIngress(rules...))
}

// allow admits every source if from is empty.
func allow(from peers, ports ...int32) *rule {
	r := networkingv1ac.NetworkPolicyIngressRule().WithFrom(from...)
	for _, port := range ports {
		r.WithPorts(networkingv1ac.NetworkPolicyPort().WithProtocol(corev1.ProtocolTCP).WithPort(intstr.FromInt32(port)))
	}
	return r
}
