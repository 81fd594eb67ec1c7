// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// DeleteExact deletes an object only if its UID and resourceVersion are unchanged, and reports whether it still
// existed. Without these preconditions, a pod that was replaced or became Ready after it was read would be deleted.
func DeleteExact(ctx context.Context, c client.Client, object client.Object) (deleted bool, err error) {
	unchanged := client.Preconditions{UID: new(object.GetUID()), ResourceVersion: new(object.GetResourceVersion())}
	return deleteIf(ctx, c, object, unchanged)
}

// DeleteByUID deletes an object that may have changed since it was read, but not a new one with its name. The status of
// a StatefulSet or a Deployment can change so often that DeleteExact would never succeed.
func DeleteByUID(ctx context.Context, c client.Client, object client.Object) error {
	if object.GetDeletionTimestamp() != nil {
		return nil
	}
	_, err := deleteIf(ctx, c, object, client.Preconditions{UID: new(object.GetUID())})
	return err
}

func deleteIf(ctx context.Context, c client.Client, object client.Object, p client.Preconditions) (deleted bool, err error) {
	switch err = c.Delete(ctx, object, p); {
	case apierrors.IsNotFound(err):
		return false, nil
	case err != nil:
		return false, fmt.Errorf("delete %T %s: %w", object, object.GetName(), err)
	}
	return true, nil
}

// DeleteOwned reads the named object into object, and deletes it if owner controls it.
func DeleteOwned(ctx context.Context, c client.Client, owner client.Object, name string, object client.Object) error {
	err := c.Get(ctx, client.ObjectKey{Namespace: owner.GetNamespace(), Name: name}, object)
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("get %T %s: %w", object, name, err)
	}
	if !metav1.IsControlledBy(object, owner) {
		return nil
	}
	return DeleteByUID(ctx, c, object)
}

// PatchMetadata patches an object if change, which gets a copy, reports that it has changed its labels or annotations.
// An object that is deleted in the meantime is not an error.
func PatchMetadata(ctx context.Context, c client.Client, object client.Object, change func(metav1.Object) bool, options ...client.PatchOption) error {
	after, ok := object.DeepCopyObject().(client.Object)
	if !ok || object.GetDeletionTimestamp() != nil || !change(after) {
		return nil
	}
	patch := client.MergeFromWithOptions(object, client.MergeFromWithOptimisticLock{})
	if err := c.Patch(ctx, after, patch, options...); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("patch the metadata of %T %s: %w", object, object.GetName(), err)
	}
	return nil
}

// PatchExact patches the difference between before and after, if the resourceVersion is unchanged. Use it for objects
// that the operator must not create by accident, as an apply would: PVCs, and the MySQLCluster itself.
func PatchExact(ctx context.Context, c client.Client, before, after client.Object, owner string) error {
	patch := client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})
	if err := c.Patch(ctx, after, patch, client.FieldOwner(owner)); err != nil {
		return fmt.Errorf("patch %T %s: %w", after, after.GetName(), err)
	}
	return nil
}
