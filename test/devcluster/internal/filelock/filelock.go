// SPDX-License-Identifier: Apache-2.0

package filelock

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

// maxAttempts ends the retries for a path that can never exist.
const maxAttempts = 1000

// Take locks a file, creating it and its directory if necessary, and returns a function that unlocks it. The holder may
// remove both as its last step. The kernel releases the lock when the process exits.
func Take(path string) (unlock func(), err error) {
	for range maxAttempts {
		if unlock, err = take(path); !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, fs.ErrExist) {
			break
		}
	}
	return unlock, err
}

func take(path string) (func(), error) {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return nil, fmt.Errorf("create directory of lock: %w", err)
	}
	f, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o644)
	if err != nil {
		return nil, fmt.Errorf("open lock: %w", err)
	}
	var stat syscall.Stat_t
	err = errors.Join(syscall.Flock(int(f.Fd()), syscall.LOCK_EX), syscall.Fstat(int(f.Fd()), &stat))
	if err == nil && stat.Nlink == 0 {
		err = fs.ErrNotExist
	}
	if err != nil {
		_ = f.Close()
		return nil, fmt.Errorf("take lock: %w", err)
	}
	return func() { _ = f.Close() }, nil
}
