// SPDX-License-Identifier: Apache-2.0

package volume

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"

	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/command"
)

// Backend is what holds a volume's content.
type Backend string

// The backends, as the StorageClass parameter "backend" names them.
const (
	Loop      Backend = "loop"
	Directory Backend = "directory"
	// Network is a directory that any node can use, like a network-attached disk.
	Network Backend = "network"
)

// Filesystem is the file system of a loop volume.
type Filesystem string

// XFS can always be expanded online. ext4 requires CAP_SYS_RESOURCE for that, which many virtual machines and
// containers lack.
const (
	XFS  Filesystem = "xfs"
	Ext4 Filesystem = "ext4"
)

// Volume describes one volume.
type Volume struct {
	ID         string     `json:"id"`
	Node       string     `json:"node"` // the only node that may use it; empty: any
	Backend    Backend    `json:"backend"`
	Filesystem Filesystem `json:"filesystem,omitempty"`
	Size       int64      `json:"size"`
	// Source is the snapshot that a volume was made from, or the volume of a snapshot.
	Source string `json:"source,omitempty"`
}

var (
	// ErrNotFound means that there is no such volume.
	ErrNotFound = errors.New("no such volume")
	// ErrConflict means that a volume of this name exists with different properties.
	ErrConflict = errors.New("volume exists with other properties")
	// ErrName means that a name is not a valid directory name.
	ErrName = errors.New("invalid volume name")
)

var validID = regexp.MustCompile(`^[a-zA-Z0-9][a-zA-Z0-9._-]{0,127}$`)

// Store is the directory with all volumes.
type Store struct {
	Dir string

	origin string // directory of the volumes, in the store of their snapshots
}

// Image is the disk image of a loop volume.
func (s Store) Image(id string) string { return filepath.Join(s.Dir, id, "disk.img") }

// ContentDir is the content of a directory volume.
func (s Store) ContentDir(id string) string { return filepath.Join(s.Dir, id, "data") }

func (s Store) description(id string) string { return filepath.Join(s.Dir, id, "volume.json") }

// Get returns the description of a volume.
func (s Store) Get(id string) (Volume, error) {
	if !validID.MatchString(id) {
		return Volume{}, fmt.Errorf("%w: %q", ErrName, id)
	}
	text, err := os.ReadFile(s.description(id))
	if errors.Is(err, fs.ErrNotExist) {
		return Volume{}, fmt.Errorf("%w: %s", ErrNotFound, id)
	}
	if err != nil {
		return Volume{}, fmt.Errorf("read volume: %w", err)
	}
	var v Volume
	if err := json.Unmarshal(text, &v); err != nil {
		return Volume{}, fmt.Errorf("parse volume %s: %w", id, err)
	}
	return v, nil
}

// Create creates a volume atomically. It succeeds if the same volume already exists.
func (s Store) Create(ctx context.Context, want Volume) (Volume, error) {
	have, err := s.Get(want.ID)
	if err == nil {
		if !have.satisfies(want) {
			return Volume{}, fmt.Errorf("%w: %s", ErrConflict, want.ID)
		}
		return have, nil
	}
	if !errors.Is(err, ErrNotFound) {
		return Volume{}, err
	}
	if err := os.MkdirAll(s.Dir, 0o755); err != nil {
		return Volume{}, fmt.Errorf("create directory of volumes: %w", err)
	}
	work, err := os.MkdirTemp(s.Dir, ".new-")
	if err != nil {
		return Volume{}, fmt.Errorf("create volume: %w", err)
	}
	defer func() { _ = os.RemoveAll(work) }()
	if err := s.fill(ctx, filepath.Base(work), want); err != nil {
		return Volume{}, fmt.Errorf("create volume %s: %w", want.ID, err)
	}
	if err := os.Rename(work, filepath.Join(s.Dir, want.ID)); err != nil {
		return Volume{}, fmt.Errorf("rename volume: %w", err)
	}
	return want, nil
}

func (v Volume) satisfies(want Volume) bool {
	return v.Node == want.Node && v.Backend == want.Backend && v.Filesystem == want.Filesystem && v.Source == want.Source &&
		v.Size >= want.Size
}

// fill creates the volume's content in the directory named at.
func (s Store) fill(ctx context.Context, at string, v Volume) error {
	if err := os.Chmod(filepath.Join(s.Dir, at), 0o755); err != nil {
		return err
	}
	if err := s.describe(at, v); err != nil {
		return err
	}
	if v.Source != "" {
		return s.copyImage(ctx, at, v)
	}
	if v.Backend != Loop {
		return os.Mkdir(s.ContentDir(at), 0o755)
	}
	if err := resize(s.Image(at), v.Size); err != nil {
		return err
	}
	return format(ctx, v, s.Image(at))
}

// format creates the file system of a new volume.
func format(ctx context.Context, v Volume, image string) error {
	if v.Filesystem == Ext4 {
		return command.Run(ctx, "mkfs.ext4", "-q", "-F", "-m", "0", "-E", "lazy_itable_init=1,lazy_journal_init=1", image)
	}
	args := []string{"-q", "-f", "-K", image}
	if v.Size < smallXFS {
		args = append([]string{"--unsupported"}, args...)
	}
	return command.Run(ctx, "mkfs.xfs", args...)
}

// GrowMounted makes the file system as large as the disk, while it is mounted at path from device.
func (v Volume) GrowMounted(ctx context.Context, device, path string) error {
	if err := command.Run(ctx, "losetup", "-c", device); err != nil {
		return fmt.Errorf("resize loop device: %w", err)
	}
	grow := []string{"xfs_growfs", "-d", path}
	if v.Filesystem == Ext4 {
		grow = []string{"resize2fs", device}
	}
	if err := command.Run(ctx, grow[0], grow[1:]...); err != nil {
		return fmt.Errorf("grow file system: %w", err)
	}
	return nil
}

// Grow makes the volume larger; a smaller size changes nothing.
func (s Store) Grow(id string, size int64) (Volume, error) {
	v, err := s.Get(id)
	if err != nil || size <= v.Size {
		return v, err
	}
	if v.Backend == Loop {
		if err := resize(s.Image(id), size); err != nil {
			return Volume{}, fmt.Errorf("grow volume %s: %w", id, err)
		}
	}
	v.Size = size
	return v, s.describe(id, v)
}

// Delete removes a volume. It succeeds if the volume does not exist.
func (s Store) Delete(id string) error {
	if !validID.MatchString(id) {
		return fmt.Errorf("%w: %q", ErrName, id)
	}
	if err := os.RemoveAll(filepath.Join(s.Dir, id)); err != nil {
		return fmt.Errorf("delete volume: %w", err)
	}
	return nil
}

func (s Store) describe(at string, v Volume) error {
	text, err := json.Marshal(v)
	if err != nil {
		return fmt.Errorf("encode volume: %w", err)
	}
	path := s.description(at)
	if err := os.WriteFile(path+".new", text, 0o644); err != nil {
		return fmt.Errorf("write volume: %w", err)
	}
	return os.Rename(path+".new", path)
}

// resize changes the size of a sparse file, which uses disk space only for written data.
func resize(path string, size int64) error {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	return errors.Join(f.Truncate(size), f.Close())
}
