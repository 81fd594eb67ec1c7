// SPDX-License-Identifier: Apache-2.0

package endpoints

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// grace is how long the EndpointSlice controller may take. Without it, a switchover could cause a warning.
const grace = 3 * time.Second

// Result is the outcome of a check. It is zero if the endpoints are right.
type Result struct {
	// Wait is how much longer wrong endpoints are expected.
	Wait time.Duration
	// Overdue is true if they have been wrong for longer.
	Overdue bool
}

// Checker remembers since when the endpoints of each cluster have been wrong. The zero value is ready to use.
type Checker struct {
	wrong sync.Map // of time.Time, by cluster
}

// +kubebuilder:rbac:groups=discovery.k8s.io,resources=endpointslices,verbs=list;watch

// Check compares the endpoints with the pod of an open primary, which is nil if it was deleted.
func (c *Checker) Check(ctx context.Context, r client.Reader, cluster types.NamespacedName, primary *corev1.Pod, now time.Time) (Result, error) {
	list := &discoveryv1.EndpointSliceList{}
	err := r.List(ctx, list, client.InNamespace(cluster.Namespace),
		client.MatchingLabels{naming.LabelCluster: cluster.Name, discoveryv1.LabelServiceName: naming.ServiceRW(cluster.Name)})
	if err != nil {
		return Result{}, fmt.Errorf("list EndpointSlices: %w", err)
	}
	if leadOnlyTo(list.Items, primary) {
		c.Forget(cluster)
		return Result{}, nil
	}
	stored, _ := c.wrong.LoadOrStore(cluster, now)
	since, _ := stored.(time.Time)
	left := grace - now.Sub(since)
	return Result{Wait: max(0, left), Overdue: left <= 0}, nil
}

// Forget drops the state of a cluster.
func (c *Checker) Forget(cluster types.NamespacedName) { c.wrong.Delete(cluster) }

// leadOnlyTo compares addresses, because a recreated pod keeps its name. The Service ignores readiness.
func leadOnlyTo(all []discoveryv1.EndpointSlice, pod *corev1.Pod) bool {
	if pod == nil {
		return false
	}
	found := false
	for _, slice := range all {
		for _, endpoint := range slice.Endpoints {
			if !slices.ContainsFunc(pod.Status.PodIPs, func(ip corev1.PodIP) bool { return slices.Contains(endpoint.Addresses, ip.IP) }) {
				return false
			}
			found = true
		}
	}
	return found
}
