// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/cache"
	"k8s.io/utils/lru"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/keelson-dev/mysql-operator/internal/naming"
)

// Configuration is a typed apply configuration.
type Configuration interface {
	runtime.ApplyConfiguration
	GetName() *string
	GetNamespace() *string
	GetKind() *string
}

// Kind ties an object type to its apply configuration.
type Kind[T client.Object, C Configuration] struct {
	// New returns an empty object.
	New func() T
	// Extract returns the fields of an object that a field owner owns.
	Extract func(object T, owner string) (C, error)
}

// Apply makes the fields of want those of the object in the API server, owned by owner, taking them from whoever
// changed them. It writes nothing when the object already has them so, and returns that object (its name is empty
// when it did not exist) and whether it wrote. Afterwards want is what the API server answered to a write.
func Apply[T client.Object, C Configuration](ctx context.Context, c *Client, owner string, kind Kind[T, C], want C) (live T, wrote bool, err error) {
	live = kind.New()
	var desired attempt
	key := types.NamespacedName{Namespace: ptr.Deref(want.GetNamespace(), ""), Name: ptr.Deref(want.GetName(), "")}
	what := ptr.Deref(want.GetKind(), "")
	switch err = c.Find(ctx, key, live); {
	case apierrors.IsNotFound(err):
	case err != nil:
		return live, false, fmt.Errorf("get %s %s: %w", what, key.Name, err)
	case !IsManaged(live, owner):
		return live, false, TakenError{what, key.Name}
	default:
		var same bool
		if same, desired, err = isApplied(c, kind, live, owner, want); err != nil || same {
			return live, false, err
		}
	}
	logr.FromContextOrDiscard(ctx).V(1).Info("Applying object", naming.LogKind, what, "name", key.Name)
	if err = c.Apply(ctx, want, client.FieldOwner(owner), client.ForceOwnership); err != nil {
		return live, false, fmt.Errorf("apply %s %s: %w", what, key.Name, err)
	}
	c.attempts.Add(desired, true, reapplyAfter)
	return live, true, nil
}

// try is what was written over which version of an object. Where that version is still there, the write changed nothing, and would not the next time: a
// webhook may set another value each time, or the API server leave out an empty one. Each pass wrote it again, for ever.
type attempt struct {
	of      owned
	version string
	desired [sha256.Size]byte
}

// reapplyAfter is when it is tried again: the webhook may have been mended, or be gone.
const reapplyAfter = 10 * time.Minute

// settled tells that there is nothing to write; else it returns what is about to be tried.
func isApplied[T client.Object, C Configuration](c *Client, kind Kind[T, C], live T, owner string, want C) (bool, attempt, error) {
	same, err := owns(c, kind, live, owner, want)
	if err != nil || same {
		return same, attempt{}, err
	}
	text, err := json.Marshal(want)
	if err != nil {
		return false, attempt{}, fmt.Errorf("write the wish for %s as JSON: %w", live.GetName(), err)
	}
	this := attempt{owned{live.GetUID(), owner}, live.GetResourceVersion(), sha256.Sum256(text)}
	_, attempts := c.attempts.Get(this)
	return attempts, this, nil
}

// owns tells whether owner's fields of live are exactly those of want.
func owns[T client.Object, C Configuration](c *Client, kind Kind[T, C], live T, owner string, want C) (bool, error) {
	key := owned{live.GetUID(), owner}
	known, _ := c.read.Get(key)
	if last, ok := known.(extracted); ok && last.version == live.GetResourceVersion() {
		return equality.Semantic.DeepEqual(want, last.fields), nil
	}
	got, err := kind.Extract(live, owner)
	if err != nil {
		return false, fmt.Errorf("read field ownership of %s: %w", live.GetName(), err)
	}
	c.read.Add(key, extracted{live.GetResourceVersion(), got})
	return equality.Semantic.DeepEqual(want, got), nil
}

// patience bounds how long a list waits for writes under way.
const listTimeout = 500 * time.Millisecond

// List lists objects from the cache. It waits for writes of their kind that are under way, so that nobody decides the same twice; but those are the
// writes of all clusters, and one that hung at a webhook would hold up every failover.
func (c *Client) List(ctx context.Context, list client.ObjectList, options ...client.ListOption) error {
	soon, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()
	err := c.Client.List(soon, list, options...)
	if err != nil && soon.Err() != nil && ctx.Err() == nil {
		err = c.Client.List(ctx, list, append(options, client.DisableReadYourWritesConsistency)...)
	}
	return err //nolint:wrapcheck // it stands in for the client's own
}

// TakenError tells that an object which the operator did not make has the name that it needs.
type TakenError struct{ Kind, Name string }

// Error says what to do.
func (t TakenError) Error() string {
	return fmt.Sprintf("%s %s exists and was not made by the operator, which leaves it alone: delete or rename it, or give the cluster another name", t.Kind, t.Name)
}

// Made tells whether the operator made an object or was given it: it has our label, or fields that owner wrote.
func IsManaged(object client.Object, owner string) bool {
	return object.GetLabels()[naming.LabelCluster] != "" ||
		slices.ContainsFunc(object.GetManagedFields(), func(f metav1.ManagedFieldsEntry) bool { return f.Manager == owner })
}

// remembered bounds how many objects' fields a Client keeps, each some kilobytes.
const cacheSize = 4096

// Client is one for Apply. It remembers the fields that it has read from objects: that took a third of the operator's time, which looks at each
// object forty times a second while a replica joins.
type Client struct {
	client.Client
	uncached client.Reader
	read     *lru.Cache            // extracted by owned
	attempts *cache.LRUExpireCache // every try of late
}

// NewClient returns one that reads and writes through c, whose cache may lack objects that uncached finds.
func NewClient(c client.Client, uncached client.Reader) *Client {
	return &Client{Client: c, uncached: uncached, read: lru.New(cacheSize), attempts: cache.NewLRUExpireCache(cacheSize)}
}

// Find gets an object from the cache or, where that has none, from the API server: the cache holds only objects with our label. One that
// merely lost it must not be made anew, and one of another application that has our name must not be taken over.
func (c *Client) Find(ctx context.Context, key client.ObjectKey, object client.Object) error {
	err := c.Get(ctx, key, object)
	if apierrors.IsNotFound(err) {
		err = c.uncached.Get(ctx, key, object)
	}
	return err //nolint:wrapcheck // it stands in for the client's own
}

type owned struct {
	object types.UID
	owner  string
}

type extracted struct {
	version string // of the object
	fields  any
}
