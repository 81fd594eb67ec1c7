// SPDX-License-Identifier: Apache-2.0

package volume

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"

	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/command"
	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/host"
)

// FIFreeze and FIThaw are FIFREEZE and FITHAW of linux/fs.h: _IOWR('X', 119, int) and _IOWR('X', 120, int).
const (
	FIFreeze = 0xC0045877
	FIThaw   = 0xC0045878
)

// ErrBackend means that a volume is a directory, of which no atomic copy can be made.
var ErrBackend = errors.New("only volumes of the StorageClass keelson-loop support snapshots")

// Snapshots returns the store of the snapshots. A snapshot is a volume that is never mounted.
func (s Store) Snapshots() Store { return Store{Dir: s.Dir + "-snapshots", origin: s.Dir} }

// sources returns the store in which Volume.Source is found.
func (s Store) sources() Store {
	if s.origin != "" {
		return Store{Dir: s.origin}
	}
	return s.Snapshots()
}

// Snapshot copies a loop volume, which may be in use, and returns the copy and its time. It succeeds if the same
// snapshot exists.
func (s Store) Snapshot(ctx context.Context, id, source string) (Volume, time.Time, error) {
	want, err := s.Get(source)
	if err != nil {
		return Volume{}, time.Time{}, err
	}
	want.ID, want.Source, want.Node = id, source, ""
	snapshot, err := s.Snapshots().Create(ctx, want)
	if err != nil {
		return Volume{}, time.Time{}, err
	}
	image, err := os.Stat(s.Snapshots().Image(id))
	if err != nil {
		return Volume{}, time.Time{}, fmt.Errorf("read time of snapshot: %w", err)
	}
	return snapshot, image.ModTime(), nil
}

// copyImage creates the image of a volume from that of its source. The copy shares blocks if the host's file system
// supports reflinks, and is sparse otherwise.
func (s Store) copyImage(ctx context.Context, at string, v Volume) error {
	sources := s.sources()
	source, err := sources.Get(v.Source)
	switch {
	case err != nil:
		return err
	case source.Backend != Loop || v.Backend != Loop:
		return ErrBackend
	case source.Size > v.Size || source.Filesystem != v.Filesystem:
		return fmt.Errorf("%w: %s needs %d bytes of %s", ErrConflict, source.ID, source.Size, source.Filesystem)
	}
	err = sources.whileFrozen(ctx, source, func() error {
		return command.Run(ctx, "cp", "--reflink=auto", sources.Image(source.ID), s.Image(at))
	})
	if err != nil {
		return err
	}
	return resize(s.Image(at), v.Size)
}

// whileFrozen blocks the writes to a volume that a node has mounted. The node's mounts are not visible here, so the
// device is mounted a second time, which leads to the same file system.
func (s Store) whileFrozen(ctx context.Context, v Volume, action func() error) (err error) {
	loops, err := host.Loops(filepath.Join(s.Dir, v.ID))
	if err != nil {
		return err
	}
	if len(loops) == 0 {
		return action()
	}
	target, err := os.MkdirTemp("/run", "freeze-")
	if err != nil {
		return fmt.Errorf("create mount point: %w", err)
	}
	defer func() { _ = os.Remove(target) }()
	if err := command.Run(ctx, "mount", "-t", string(v.Filesystem), "-o", v.MountOptions(), loops[0].Device, target); err != nil {
		return fmt.Errorf("mount volume to freeze it: %w", err)
	}
	defer func() { err = errors.Join(err, unix.Unmount(target, unix.MNT_DETACH)) }()
	root, err := os.Open(target)
	if err != nil {
		return fmt.Errorf("open volume: %w", err)
	}
	defer func() { _ = root.Close() }()
	if err := unix.IoctlSetInt(int(root.Fd()), FIFreeze, 0); err != nil {
		return fmt.Errorf("freeze volume: %w", err)
	}
	return errors.Join(action(), unix.IoctlSetInt(int(root.Fd()), FIThaw, 0))
}

// MountOptions returns the options for a loop volume. Without nouuid, XFS refuses a copy beside its original.
func (v Volume) MountOptions() string {
	if v.Filesystem == XFS {
		return "noatime,nouuid"
	}
	return "noatime"
}
