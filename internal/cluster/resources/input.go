// SPDX-License-Identifier: Apache-2.0

package resources

import (
	"encoding/json"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	metav1ac "k8s.io/client-go/applyconfigurations/meta/v1"
	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// Platform describes the environment in which the operator runs.
type Platform struct {
	// OperatorImage is the operator's own image: the init container copies the manager binary from it.
	OperatorImage string
	// MySQLRepository is the image repository in which spec.version is a tag.
	MySQLRepository string
	// MySQLImages maps MySQL versions to images and takes precedence over MySQLRepository. OLM sets them by digest, so
	// that the mirror of an air-gapped cluster contains exactly the image that is used.
	MySQLImages map[string]string
	// OperatorNamespace is the namespace of the operator's pods. It is empty if the operator runs outside the cluster.
	OperatorNamespace string
	// ClusterDomain is the DNS domain of the Kubernetes cluster. Empty means cluster.local.
	ClusterDomain string
	// AssignsUsers is true if the platform assigns UIDs per namespace and rejects pods that set one, as OpenShift's
	// SecurityContextConstraints do.
	AssignsUsers bool
	// Proxy holds the operator's HTTP_PROXY, HTTPS_PROXY and NO_PROXY, for pods that use an object store. It is empty if
	// the operator has no proxy.
	Proxy map[string]string
}

// Input is the input of all builders.
type Input struct {
	// Cluster has the effective spec: during a rollout and after a rollback, that of the revision in the pod template.
	Cluster  *mysqlv1.MySQLCluster
	Platform Platform
	// Replicas is the number of pods to run. If it is nil, spec.replicas applies.
	Replicas *int32
	// BlockEviction is true if an eviction could delete data that the other instances do not have.
	BlockEviction bool
	// Exposure is needed only for the NetworkPolicy.
	Exposure Exposure
}

// Image returns the MySQL image of a cluster.
func (in Input) Image() string {
	if in.Cluster.Spec.Image != "" {
		return in.Cluster.Spec.Image
	}
	if image := in.Platform.MySQLImages[in.Cluster.Spec.Version]; image != "" {
		return image
	}
	return in.Platform.MySQLRepository + ":" + in.Cluster.Spec.Version
}

// Replicas returns the desired number of instances.
func Replicas(cluster *mysqlv1.MySQLCluster) int32 {
	return ptr.Deref(cluster.Spec.Replicas, mysqlv1.DefaultReplicas)
}

// MinInSync returns how many instances must hold a write before it is acknowledged.
func MinInSync(cluster *mysqlv1.MySQLCluster) int32 {
	return ptr.Deref(cluster.Spec.Replication.MinInSync, min(Replicas(cluster), 2))
}

// Selector returns the labels that select the pods of a cluster.
func Selector(cluster *mysqlv1.MySQLCluster) map[string]string {
	return map[string]string{naming.LabelCluster: cluster.Name}
}

// InstanceSelector returns the labels that select one instance's pod. The StatefulSet controller sets them when it
// creates the pod, so they are present even while the operator is down.
func InstanceSelector(cluster *mysqlv1.MySQLCluster, instance string) map[string]string {
	labels := Selector(cluster)
	labels[appsv1.StatefulSetPodNameLabel] = instance
	return labels
}

// Labels returns the labels of every object of a cluster.
//
// It omits app.kubernetes.io/instance, which Argo CD uses to assign objects to an Application. Argo CD would prune the
// PVCs and Secrets, because they have no owner and are not in Git.
func Labels(cluster *mysqlv1.MySQLCluster) map[string]string {
	return map[string]string{
		naming.LabelCluster:      cluster.Name,
		naming.LabelAppName:      naming.AppName,
		naming.LabelAppComponent: naming.AppComponent,
		naming.LabelAppManagedBy: naming.AppManagedBy,
	}
}

// podLabels returns the pod labels: the user's, overridden by the cluster's.
func podLabels(cluster *mysqlv1.MySQLCluster) map[string]string {
	return union(ptr.Deref(cluster.Spec.PodTemplate, mysqlv1.PodTemplateSpec{}).Labels, Labels(cluster))
}

// Owner returns the owner reference to a cluster. PVCs and the Secrets for their data never have it, so that the
// garbage collector cannot delete data.
func Owner(cluster *mysqlv1.MySQLCluster) *metav1ac.OwnerReferenceApplyConfiguration {
	return metav1ac.OwnerReference().
		WithAPIVersion(mysqlv1.GroupVersion.String()).
		WithKind("MySQLCluster").
		WithName(cluster.Name).
		WithUID(cluster.UID).
		WithController(true).
		WithBlockOwnerDeletion(true)
}

// Convert converts a value through JSON, for example an API type to its apply configuration.
func Convert[T any](from any) (*T, error) {
	text, err := json.Marshal(from)
	if err != nil {
		return nil, fmt.Errorf("write %T as JSON: %w", from, err)
	}
	to := new(T)
	if err := json.Unmarshal(text, to); err != nil {
		return nil, fmt.Errorf("read %T as %T: %w", from, to, err)
	}
	return to, nil
}
