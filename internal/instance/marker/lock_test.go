// SPDX-License-Identifier: Apache-2.0

package marker

import (
	"context"
	"errors"
	"path/filepath"
	"testing"
)

// A force-deleted pod is replaced while its mysqld is still running.
func TestLockIsExclusive(t *testing.T) {
	path := filepath.Join(t.TempDir(), "dir", "lock")
	first, err := Lock(t.Context(), path, func() { t.Error("waited for a free lock") })
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	if _, err := Lock(ctx, path, cancel); !errors.Is(err, context.Canceled) {
		t.Fatalf("second Lock() = %v, want it to wait", err)
	}
	second, err := Lock(t.Context(), path, func() { _ = first.Close() })
	if err != nil {
		t.Fatal(err)
	}
	if err := second.Close(); err != nil {
		t.Error(err)
	}
}
