// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// ExpansionBlocker explains why a PVC cannot be expanded, or returns "" if its StorageClass allows it.
func ExpansionBlocker(ctx context.Context, c client.Reader, claim *corev1.PersistentVolumeClaim) (string, error) {
	name := ptr.Deref(claim.Spec.StorageClassName, "")
	if name == "" {
		return fmt.Sprintf("PVC %s has no StorageClass, so it cannot be expanded", claim.Name), nil
	}
	class := &storagev1.StorageClass{}
	switch err := c.Get(ctx, types.NamespacedName{Name: name}, class); {
	case apierrors.IsNotFound(err):
		return fmt.Sprintf("StorageClass %s does not exist, so PVC %s cannot be expanded", name, claim.Name), nil
	case err != nil:
		return "", fmt.Errorf("get StorageClass %s: %w", name, err)
	case !ptr.Deref(class.AllowVolumeExpansion, false):
		return fmt.Sprintf("StorageClass %s does not allow expansion: set allowVolumeExpansion on it if its driver supports that, or free space on the volumes", name), nil
	}
	return "", nil
}
