// SPDX-License-Identifier: Apache-2.0

package filelock

import (
	"os"
	"path/filepath"
	"sync"
	"testing"
)

// The purge of the last cluster removes the lock and its directory, while another command may be waiting for it.
func TestHolderMayRemoveTheLock(t *testing.T) {
	path := filepath.Join(t.TempDir(), "state", ".lock")
	var holders sync.WaitGroup
	for range 4 {
		holders.Go(func() {
			for range 200 {
				unlock, err := Take(path)
				if err != nil {
					t.Error(err)
					return
				}
				if err := os.Remove(path); err != nil {
					t.Errorf("the holder has no lock file: %v", err)
				}
				_ = os.Remove(filepath.Dir(path)) // fails if another lock file has been created
				unlock()
			}
		})
	}
	holders.Wait()
}
