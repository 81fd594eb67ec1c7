// SPDX-License-Identifier: Apache-2.0

package marker

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"
)

// lockPollInterval is how often it is looked whether the lock is free.
const lockPollInterval = 100 * time.Millisecond

// Lock waits until nobody else uses a volume, of which path is the lock file, and keeps it until the file is closed here and in every
// process that was started since. A pod that is deleted by force is replaced at once, on the same node and volume, while its mysqld
// runs: the new manager would read logs that still grow, and cut transactions that the old server is about to commit.
func Lock(ctx context.Context, path string, onWait func()) (*os.File, error) {
	if err := os.MkdirAll(filepath.Dir(path), dirMode); err != nil {
		return nil, fmt.Errorf("make folder of lock: %w", err)
	}
	f, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, fileMode) //nolint:gosec // the pod's own layout
	if err != nil {
		return nil, fmt.Errorf("open lock: %w", err)
	}
	if err := acquire(ctx, f, onWait); err != nil {
		return nil, errors.Join(fmt.Errorf("lock volume: %w", err), f.Close())
	}
	return f, nil
}

func acquire(ctx context.Context, f *os.File, onWait func()) error {
	fd := int(f.Fd())
	if err := unix.Flock(fd, unix.LOCK_EX|unix.LOCK_NB); errors.Is(err, unix.EWOULDBLOCK) {
		onWait()
	}
	tick := time.NewTicker(lockPollInterval)
	defer tick.Stop()
	for {
		err := unix.Flock(fd, unix.LOCK_EX|unix.LOCK_NB)
		if err == nil {
			_, err = unix.FcntlInt(uintptr(fd), unix.F_SETFD, 0) // mysqld inherits it, and keeps it should it outlive the manager
			return err
		}
		if !errors.Is(err, unix.EWOULDBLOCK) {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-tick.C:
		}
	}
}
