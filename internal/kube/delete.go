// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// DeleteExact deletes an object only if its UID and resourceVersion are unchanged, and reports whether it still
// existed. Without these preconditions, a pod that was replaced or became Ready after it was read would be deleted.
func DeleteExact(ctx context.Context, c client.Client, object client.Object, options ...client.DeleteOption) (deleted bool, err error) {
	uid, version := object.GetUID(), object.GetResourceVersion()
	options = append(options, client.Preconditions{UID: &uid, ResourceVersion: &version})
	switch err = c.Delete(ctx, object, options...); {
	case apierrors.IsNotFound(err):
		return false, nil
	case err != nil:
		return false, fmt.Errorf("delete %T %s: %w", object, object.GetName(), err)
	}
	return true, nil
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
