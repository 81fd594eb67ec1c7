// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"fmt"
	"math/rand/v2"
	"reflect"

	discoveryv1 "k8s.io/api/discovery/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

// laggingClient reads like a cache whose watches lag independently for each kind. Its results may be stale, but never
// go back in time.
type laggingClient struct {
	client.Client
	namespace string
	// old is what it shows of the kinds that lag.
	old map[schema.GroupVersionKind][]runtime.Object
}

// lag freezes about half of the kinds and lets the others catch up.
func (c *laggingClient) lag(ctx context.Context, random *rand.Rand) error {
	for _, kind := range append(watched(), &mysqlv1.MySQLCluster{}, &discoveryv1.EndpointSlice{}) {
		gvk, err := apiutil.GVKForObject(kind, c.Scheme())
		if err != nil {
			return err
		}
		if random.IntN(2) == 0 {
			delete(c.old, gvk)
			continue
		}
		if _, lags := c.old[gvk]; lags {
			continue
		}
		list, err := c.Scheme().New(gvk.GroupVersion().WithKind(gvk.Kind + "List"))
		if err != nil {
			return err
		}
		if err := c.Client.List(ctx, list.(client.ObjectList), client.InNamespace(c.namespace)); err != nil {
			return err
		}
		if c.old[gvk], err = meta.ExtractList(list); err != nil {
			return err
		}
	}
	return nil
}

func (c *laggingClient) catchUp() { clear(c.old) }

// Get implements client.Reader.
func (c *laggingClient) Get(ctx context.Context, key client.ObjectKey, into client.Object, options ...client.GetOption) error {
	gvk, err := apiutil.GVKForObject(into, c.Scheme())
	if err != nil {
		return err
	}
	old, lags := c.old[gvk]
	if !lags {
		return c.Client.Get(ctx, key, into, options...)
	}
	for _, o := range old {
		if client.ObjectKeyFromObject(o.(client.Object)) == key {
			reflect.ValueOf(into).Elem().Set(reflect.ValueOf(o.DeepCopyObject()).Elem())
			return nil
		}
	}
	return apierrors.NewNotFound(schema.GroupResource{Group: gvk.Group, Resource: gvk.Kind}, key.Name)
}

// List implements client.Reader.
func (c *laggingClient) List(ctx context.Context, into client.ObjectList, options ...client.ListOption) error {
	gvk, err := apiutil.GVKForObject(into, c.Scheme())
	if err != nil {
		return err
	}
	gvk.Kind = gvk.Kind[:len(gvk.Kind)-len("List")]
	old, lags := c.old[gvk]
	if !lags {
		return c.Client.List(ctx, into, options...)
	}
	var o client.ListOptions
	o.ApplyOptions(options)
	if o.Namespace != c.namespace {
		return fmt.Errorf("list %s of namespace %q: only %s is here", gvk.Kind, o.Namespace, c.namespace)
	}
	var found []runtime.Object
	for _, object := range old {
		if o.LabelSelector == nil || o.LabelSelector.Matches(labels.Set(object.(client.Object).GetLabels())) {
			found = append(found, object.DeepCopyObject())
		}
	}
	return meta.SetList(into, found)
}
