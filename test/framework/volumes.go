// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"context"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// Disk injects a fault into an instance's mounted volume (fill, freeze, slow) or removes it (empty, thaw, fast).
// A slow volume allows 100 writes per second.
func Disk(ctx context.Context, namespace, instance, what string) error {
	return injectFault(ctx, "E2E_VOLUME", "takes fill, empty, freeze, thaw, slow or fast and NAMESPACE/CLAIM, and applies that to a mounted volume",
		what, namespace+"/"+naming.PVC(instance))
}
