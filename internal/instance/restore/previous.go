// SPDX-License-Identifier: Apache-2.0

package restore

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/go-logr/logr"
	"golang.org/x/sys/unix"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/support/linux"
)

// previous returns the directory that holds the data directory and the marker file from before an in-place restore.
func previous(p layout.Paths) string { return filepath.Join(p.Data, naming.DirBeforeRestore) }

// SetAside moves the data of the replaced cluster UID out of the way, so that the instance starts empty. It leaves any
// other data alone. It runs before the manager opens the marker, and can be repeated after a crash.
func SetAside(ctx context.Context, p layout.Paths, replaced string, log logr.Logger) (err error) {
	if replaced == "" || layout.Gone(p.Marker()) {
		return nil
	}
	lock, err := marker.Lock(ctx, p.Lock(), func() { log.Info("Waiting for another process to release the volume") })
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, lock.Close()) }()
	if found, err := belongsTo(p, replaced); err != nil || !found {
		return err
	}
	log.Info("Setting aside the data that a restore has replaced", "directory", previous(p))
	if err := move(p); err != nil {
		return fmt.Errorf("set aside the replaced data: %w", err)
	}
	return nil
}

func belongsTo(p layout.Paths, clusterUID string) (bool, error) {
	store, err := marker.Open(p.Marker())
	if errors.Is(err, marker.ErrDamaged) {
		return false, nil // the manager quarantines the volume
	}
	if err != nil {
		return false, err
	}
	record, found := store.Get()
	return found && record.ClusterUID == clusterUID, store.Close()
}

// move renames the marker last. A data directory without a marker would be quarantined.
func move(p layout.Paths) error {
	if layout.Exists(p.Datadir()) {
		if err := errors.Join(os.RemoveAll(previous(p)), os.Mkdir(previous(p), 0o750)); err != nil {
			return err
		}
		if err := os.Rename(p.Datadir(), filepath.Join(previous(p), naming.DirDatadir)); err != nil {
			return err
		}
	}
	if err := errors.Join(os.MkdirAll(previous(p), 0o750), marker.SyncDir(previous(p)), marker.SyncDir(p.Data)); err != nil {
		return err
	}
	if err := os.Rename(p.Marker(), filepath.Join(previous(p), naming.FileMarker)); err != nil {
		return err
	}
	return errors.Join(marker.SyncDir(previous(p)), marker.SyncDir(filepath.Dir(p.Marker())))
}

// DiscardPrevious deletes the data that was set aside. Call it only when a verified copy of the restored data exists.
func DiscardPrevious(p layout.Paths) error {
	if err := os.RemoveAll(previous(p)); err != nil {
		return fmt.Errorf("delete the data from before the restore: %w", err)
	}
	return nil
}

// CheckNoPrevious refuses to create an empty database over an unfinished restore, which would happen if the cluster's
// status were lost during it.
func CheckNoPrevious(p layout.Paths) error {
	if layout.Exists(previous(p)) {
		return fmt.Errorf("the volume holds data from before an unfinished restore in %s; restore into a new cluster, "+
			"or delete the PVC to start empty", previous(p))
	}
	return nil
}

// MakeRoom keeps the data that was set aside if the restored data fits beside it, and fails if it does not fit at all.
func MakeRoom(p layout.Paths, dataBytes int64) error {
	// overhead is for the scratch server, redo logs and temporary files.
	const overhead = 512 << 20
	var volume unix.Statfs_t
	if err := unix.Statfs(p.Data, &volume); err != nil {
		return fmt.Errorf("read the size of the volume: %w", err)
	}
	size, free := int64(volume.Blocks)*linux.BlockSize(&volume), int64(volume.Bavail)*linux.BlockSize(&volume) //nolint:gosec // below 8 EiB
	switch {
	case size < dataBytes:
		return fmt.Errorf("the restored data has %d MiB but the volume only %d MiB; increase spec.storage.size",
			dataBytes>>20, size>>20)
	case free < dataBytes+overhead:
		return DiscardPrevious(p)
	}
	return nil
}
