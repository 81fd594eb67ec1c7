// SPDX-License-Identifier: Apache-2.0

package resources

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// Services returns the Services of a cluster. The headless Service is first, because pods have no DNS names without it.
func Services(in Input) []*corev1ac.ServiceApplyConfiguration {
	name, traffic := in.Cluster.Name, Selector(in.Cluster)
	traffic[naming.LabelTraffic] = naming.TrafficRO
	return []*corev1ac.ServiceApplyConfiguration{
		headless(in),
		Expose(writes(in), in.Cluster.Spec.Services.RW),
		Expose(service(in, naming.ServiceRO(name), traffic), in.Cluster.Spec.Services.RO),
		service(in, naming.ServiceR(name), anyInstance(in.Cluster)),
		binlog(in),
	}
}

// Expose applies spec.services. Unless the spec has a node port, none is applied, so the API server keeps the one that
// it has allocated.
func Expose(s *corev1ac.ServiceApplyConfiguration, given mysqlv1.ServiceSpec) *corev1ac.ServiceApplyConfiguration {
	if given.Type != "" {
		s.Spec.WithType(given.Type)
	}
	if given.NodePort != 0 {
		s.Spec.Ports[0].WithNodePort(given.NodePort)
	}
	s.Spec.WithLoadBalancerSourceRanges(given.LoadBalancerSourceRanges...)
	return s.WithAnnotations(given.Annotations)
}

// writes returns the -rw Service without a selector; the traffic step sets it to the primary. Readiness is ignored: no
// other instance accepts writes, and the kubelet would report it up to two seconds after the primary opens.
func writes(in Input) *corev1ac.ServiceApplyConfiguration {
	s := service(in, naming.ServiceRW(in.Cluster.Name), nil)
	s.Spec.WithPublishNotReadyAddresses(true)
	return s
}

// binlog leads to the primary's port for consumers, and gets its selector as -rw does. The port is not in the pod
// template, whose change would restart the instances.
func binlog(in Input) *corev1ac.ServiceApplyConfiguration {
	s := service(in, naming.ServiceBinlog(in.Cluster.Name), nil)
	s.Spec.WithPublishNotReadyAddresses(true).Ports[0].WithTargetPort(intstr.FromInt32(naming.PortBinlog))
	return s
}

func service(in Input, name string, selector map[string]string) *corev1ac.ServiceApplyConfiguration {
	return Owned(in.Cluster, corev1ac.Service(name, in.Cluster.Namespace)).
		WithSpec(corev1ac.ServiceSpec().
			WithType(corev1.ServiceTypeClusterIP).
			WithSelector(selector).
			WithPorts(ServicePort(naming.PortNameMySQL, naming.PortMySQL)))
}

// headless gives every instance a DNS name even if it is not Ready, because instances connect to each other before
// then.
func headless(in Input) *corev1ac.ServiceApplyConfiguration {
	return Owned(in.Cluster, corev1ac.Service(naming.Headless(in.Cluster.Name), in.Cluster.Namespace)).
		WithSpec(corev1ac.ServiceSpec().
			WithType(corev1.ServiceTypeClusterIP).
			WithClusterIP(corev1.ClusterIPNone).
			WithPublishNotReadyAddresses(true).
			WithSelector(Selector(in.Cluster)).
			WithPorts(
				ServicePort(naming.PortNameMySQL, naming.PortMySQL),
				ServicePort(naming.PortNameManager, naming.PortManager),
				ServicePort(naming.PortNameProbes, naming.PortProbes), // for HAProxy's checks
			))
}

// ServicePort returns a port that leads to the container port of the same name. It declares plain TCP: a service mesh
// that detects the protocol waits for the client, but in MySQL's protocol the server speaks first.
func ServicePort(name string, port int32) *corev1ac.ServicePortApplyConfiguration {
	return corev1ac.ServicePort().
		WithName(name).
		WithProtocol(corev1.ProtocolTCP).
		WithAppProtocol("tcp").
		WithPort(port).
		WithTargetPort(intstr.FromString(name))
}

// anyInstance selects by a label of the operator only while a replica differs or keeps an earlier series. Otherwise a
// recreated pod gets reads also while the operator is down.
func anyInstance(cluster *mysqlv1.MySQLCluster) map[string]string {
	selector := Selector(cluster)
	if len(cluster.Status.Differences()) > 0 || cluster.Status.SiteDiffers() || cluster.Status.InstanceBehind() != "" {
		selector[naming.LabelRows] = naming.RowsTrusted
	}
	return selector
}
