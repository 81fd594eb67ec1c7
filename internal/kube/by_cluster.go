// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// indexCluster is the cache's index of pods, PVCs and EndpointSlices by the name of their cluster.
const indexCluster = "cluster"

// ListByCluster adds an index to the cache, and returns a client that uses it to list the objects of one cluster.
//
// Such a list waits only for the pending writes to the objects that it returns. The list of c would wait for those of
// all clusters, so a failover would be delayed whenever other clusters are being changed. An object that the operator
// has just created or labeled may be missing from the list, like one that Kubernetes has just created.
func ListByCluster(ctx context.Context, c client.Client, indexer client.FieldIndexer) (client.Client, error) {
	err := errors.Join(
		indexer.IndexField(ctx, &corev1.Pod{}, indexCluster, clusterOf),
		indexer.IndexField(ctx, &discoveryv1.EndpointSlice{}, indexCluster, clusterOf),
		indexer.IndexField(ctx, &corev1.PersistentVolumeClaim{}, indexCluster, clusterOf))
	if err != nil {
		return nil, fmt.Errorf("index objects by cluster: %w", err)
	}
	return byCluster{c}, nil
}

func clusterOf(object client.Object) []string {
	return []string{object.GetLabels()[naming.LabelCluster]}
}

type byCluster struct{ client.Client }

// List implements client.Reader.
func (c byCluster) List(ctx context.Context, list client.ObjectList, options ...client.ListOption) error {
	o := (&client.ListOptions{}).ApplyOptions(options)
	switch l := list.(type) {
	case *corev1.PodList:
		return listCluster(ctx, c.Client, l, &l.Items, o)
	case *discoveryv1.EndpointSliceList:
		return listCluster(ctx, c.Client, l, &l.Items, o)
	case *corev1.PersistentVolumeClaimList:
		return listCluster(ctx, c.Client, l, &l.Items, o)
	}
	return c.Client.List(ctx, list, options...) //nolint:wrapcheck // returns the client's errors unchanged
}

func selectedCluster(o *client.ListOptions) (string, bool) {
	if o.Namespace == "" || o.LabelSelector == nil || o.FieldSelector != nil || o.Limit > 0 {
		return "", false
	}
	return o.LabelSelector.RequiresExactMatch(naming.LabelCluster)
}

// pointerTo is satisfied by the pointer to an API type.
type pointerTo[T any] interface {
	*T
	client.Object
}

// listCluster finds the objects of a cluster in the index, and then reads each of them. items are those of list.
//
//nolint:wrapcheck // returns the client's errors unchanged
func listCluster[T any, P pointerTo[T]](ctx context.Context, c client.Reader, list client.ObjectList, items *[]T, o *client.ListOptions) error {
	cluster, ok := selectedCluster(o)
	if !ok {
		return c.List(ctx, list, o)
	}
	err := c.List(ctx, list, client.InNamespace(o.Namespace), client.MatchingFields{indexCluster: cluster},
		client.DisableReadYourWritesConsistency, client.UnsafeDisableDeepCopy)
	if err != nil {
		return err
	}
	get := &client.GetOptions{
		DisableReadYourWritesConsistency: o.DisableReadYourWritesConsistency, UnsafeDisableDeepCopy: o.UnsafeDisableDeepCopy,
	}
	found := *items
	*items = found[:0]
	for i := range found {
		item := P(&found[i])
		key := client.ObjectKeyFromObject(item)
		clear(found[i : i+1]) // it shares its maps with the cache
		switch err := c.Get(ctx, key, item, get); {
		case apierrors.IsNotFound(err):
		case err != nil:
			return err
		case o.LabelSelector.Matches(labels.Set(item.GetLabels())):
			*items = append(*items, *item)
		}
	}
	return nil
}
