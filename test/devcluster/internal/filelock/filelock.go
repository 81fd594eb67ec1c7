// SPDX-License-Identifier: Apache-2.0

package filelock

import (
	"fmt"
	"os"
	"syscall"
)

// Take locks a file, creating it if necessary, and returns a function that unlocks it. The kernel releases the lock
// when the process exits.
func Take(path string) (func(), error) {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o644)
	if err != nil {
		return nil, fmt.Errorf("open lock: %w", err)
	}
	if err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX); err != nil {
		_ = f.Close()
		return nil, fmt.Errorf("take lock: %w", err)
	}
	return func() { _ = f.Close() }, nil
}
