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

// lockPollInterval is how often the lock is retried.
const lockPollInterval = 100 * time.Millisecond

// Lock waits for exclusive use of the volume whose lock file is path. The lock is held until the file is closed in this
// process and in every child started since. A force-deleted pod is replaced at once, on the same node and volume, while
// its mysqld is still running. Without the lock, the new manager would scan logs that are still growing and truncate
// transactions that the old server is about to commit.
func Lock(ctx context.Context, path string, onWait func()) (*os.File, error) {
	if err := os.MkdirAll(filepath.Dir(path), dirMode); err != nil {
		return nil, fmt.Errorf("create lock directory: %w", err)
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
			_, err = unix.FcntlInt(uintptr(fd), unix.F_SETFD, 0) // mysqld inherits the lock, in case it outlives the manager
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
