// SPDX-License-Identifier: Apache-2.0

package backuppod

import (
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	metav1ac "k8s.io/client-go/applyconfigurations/meta/v1"
	networkingv1ac "k8s.io/client-go/applyconfigurations/networking/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// DefaultPVC returns the default backup PVC of a cluster. It has no owner, so that it outlives the cluster. It lacks
// naming.LabelCluster, so that deleting the instances' PVCs by label does not delete the backups too.
func DefaultPVC(c *mysqlv1.MySQLCluster) *corev1.PersistentVolumeClaim {
	settings, _ := spec.ForCluster(c)
	labels := Selector(c.Name)
	labels[naming.LabelAppManagedBy] = naming.AppManagedBy
	return &corev1.PersistentVolumeClaim{
		ObjectMeta: inherit(c, metav1.ObjectMeta{Name: naming.BackupPVC(c.Name), Namespace: c.Namespace, Labels: labels}),
		Spec:       pvcSpec(c, *settings.VolumeSize),
	}
}

// NetworkPolicy admits the operator to the status port of a cluster's backup pods, and the cluster's instances to the
// MySQL port, from which they clone restored data.
func NetworkPolicy(in resources.Input) *networkingv1ac.NetworkPolicyApplyConfiguration {
	status := ingressRule(task.StatusPort)
	// An operator that runs outside Kubernetes cannot be selected.
	if namespace := in.Platform.OperatorNamespace; namespace != "" {
		status.WithFrom(networkingv1ac.NetworkPolicyPeer().
			WithNamespaceSelector(matching(map[string]string{corev1.LabelMetadataName: namespace})).
			WithPodSelector(matching(map[string]string{naming.LabelControlPlane: naming.ControlPlane})))
	}
	clone := ingressRule(naming.PortMySQL).
		WithFrom(networkingv1ac.NetworkPolicyPeer().WithPodSelector(matching(resources.Selector(in.Cluster))))
	rules := []*networkingv1ac.NetworkPolicyIngressRuleApplyConfiguration{status, clone}
	if in.Cluster.Spec.Sites != nil { // the other site's address is unknown; the link Secret protects the port
		rules = append(rules, ingressRule(naming.PortLink))
	}
	return resources.Inherit(in.Cluster, networkingv1ac.NetworkPolicy(naming.BackupNetworkPolicy(in.Cluster.Name), in.Cluster.Namespace)).
		WithLabels(resources.Labels(in.Cluster)).
		WithOwnerReferences(resources.Owner(in.Cluster)).
		WithSpec(networkingv1ac.NetworkPolicySpec().
			WithPodSelector(matching(Selector(in.Cluster.Name))).
			WithPolicyTypes(networkingv1.PolicyTypeIngress).
			WithIngress(rules...))
}

func ingressRule(port int32) *networkingv1ac.NetworkPolicyIngressRuleApplyConfiguration {
	return networkingv1ac.NetworkPolicyIngressRule().
		WithPorts(networkingv1ac.NetworkPolicyPort().WithProtocol(corev1.ProtocolTCP).WithPort(intstr.FromInt32(port)))
}

func matching(labels map[string]string) *metav1ac.LabelSelectorApplyConfiguration {
	return metav1ac.LabelSelector().WithMatchLabels(labels)
}

// Service returns the headless Service of a cluster's backup pods. They are dialed by address, and a service mesh
// uses mutual TLS and the declared protocol only for an address that belongs to a Service.
func Service(c *mysqlv1.MySQLCluster) *corev1ac.ServiceApplyConfiguration {
	s := agentService(c, naming.ServiceTasks(c.Name), Selector(c.Name), naming.PortNameMySQL, naming.PortMySQL)
	s.Spec.WithClusterIP(corev1.ClusterIPNone).WithPublishNotReadyAddresses(true).WithPorts(servicePort("status", task.StatusPort))
	return s
}

func servicePort(name string, number int32) *corev1ac.ServicePortApplyConfiguration {
	return resources.ServicePort(name, number).WithTargetPort(intstr.FromInt32(number))
}

func agentService(c *mysqlv1.MySQLCluster, name string, selector map[string]string, portName string, number int32) *corev1ac.ServiceApplyConfiguration {
	return resources.Inherit(c, corev1ac.Service(name, c.Namespace)).
		WithLabels(resources.Labels(c)).
		WithOwnerReferences(resources.Owner(c)).
		WithSpec(corev1ac.ServiceSpec().WithSelector(selector).WithPorts(servicePort(portName, number)))
}
