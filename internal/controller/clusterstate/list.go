// SPDX-License-Identifier: Apache-2.0

package clusterstate

import (
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// ListPods returns the pods of the members and of the read replicas.
func ListPods(ctx context.Context, c client.Reader, cluster *mysqlv1.MySQLCluster, options ...client.ListOption) (members, readReplicas map[string]*corev1.Pod, err error) {
	list := &corev1.PodList{}
	if err := c.List(ctx, list, append(selection(cluster), options...)...); err != nil {
		return nil, nil, fmt.Errorf("list pods: %w", err)
	}
	members, readReplicas = map[string]*corev1.Pod{}, map[string]*corev1.Pod{}
	for i := range list.Items {
		pod := &list.Items[i]
		if _, ok := naming.Ordinal(cluster.Name, pod.Name); ok {
			members[pod.Name] = pod
		} else if naming.IsReadReplica(cluster.Name, pod.Name) {
			readReplicas[pod.Name] = pod
		}
	}
	return members, readReplicas, nil
}

// ListClaims returns the PVCs of the members and of the read replicas.
func ListClaims(ctx context.Context, c client.Reader, cluster *mysqlv1.MySQLCluster, options ...client.ListOption) (members, readReplicas map[string]*corev1.PersistentVolumeClaim, err error) {
	list := &corev1.PersistentVolumeClaimList{}
	if err := c.List(ctx, list, append(selection(cluster), options...)...); err != nil {
		return nil, nil, fmt.Errorf("list PVCs: %w", err)
	}
	return ClaimsByInstance(cluster.Name, list), ClaimsByInstance(naming.ReadReplicaSet(cluster.Name), list), nil
}

func selection(cluster *mysqlv1.MySQLCluster) []client.ListOption {
	return []client.ListOption{client.InNamespace(cluster.Namespace), client.MatchingLabels(resources.Selector(cluster))}
}

// ClaimsByInstance returns the PVCs whose names match an instance of the cluster.
func ClaimsByInstance(cluster string, list *corev1.PersistentVolumeClaimList) map[string]*corev1.PersistentVolumeClaim {
	out := map[string]*corev1.PersistentVolumeClaim{}
	prefix := naming.PVC("")
	for i := range list.Items {
		claim := &list.Items[i]
		instance, ok := strings.CutPrefix(claim.Name, prefix)
		if _, is := naming.Ordinal(cluster, instance); ok && is {
			out[instance] = claim
		}
	}
	return out
}
