// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// capabilities are those that a sealed process starts with: to reach programs under root's directories, and to mount.
// It keeps only the first.
var capabilities = []uintptr{unix.CAP_DAC_READ_SEARCH, unix.CAP_SYS_ADMIN}

// seal makes the file systems read-only in this process's mount namespace, and re-executes the process without the
// capability to undo that. The second call only checks.
func seal(p layout.Paths) error {
	outside := filepath.Join(filepath.Dir(p.Data), "outside")
	err := os.WriteFile(outside, nil, 0o600)
	if errors.Is(err, unix.EROFS) {
		return nil
	}
	if err := errors.Join(err, os.Remove(outside)); err != nil {
		return err
	}
	// These are the pod's writable volumes. Everything else is an image, a ConfigMap or a Secret.
	own := []string{p.Data, p.Run, p.Tmp}
	for _, dir := range own {
		if err := unix.Mount(dir, dir, "", unix.MS_BIND, ""); err != nil {
			return fmt.Errorf("bind %s: %w", dir, err)
		}
	}
	if err := unix.MountSetattr(unix.AT_FDCWD, "/", unix.AT_RECURSIVE, &unix.MountAttr{Attr_set: unix.MOUNT_ATTR_RDONLY}); err != nil {
		return fmt.Errorf("make the file systems read-only: %w", err)
	}
	for _, dir := range own {
		if err := unix.MountSetattr(unix.AT_FDCWD, dir, 0, &unix.MountAttr{Attr_clr: unix.MOUNT_ATTR_RDONLY}); err != nil {
			return fmt.Errorf("make %s writable: %w", dir, err)
		}
	}
	runtime.LockOSThread() // capabilities are per thread, and this thread calls exec
	if err := unix.Prctl(unix.PR_CAP_AMBIENT, unix.PR_CAP_AMBIENT_LOWER, unix.CAP_SYS_ADMIN, 0, 0); err != nil {
		return fmt.Errorf("drop CAP_SYS_ADMIN: %w", err)
	}
	self, err := os.Executable()
	if err != nil {
		return err
	}
	return syscall.Exec(self, os.Args, os.Environ())
}

// OpenShift runs each instance as an arbitrary UID, and only the volumes are writable.
func TestInstanceRunsAsAnyUserOnReadOnlyRoot(t *testing.T) {
	w := newWorld(t, 2)
	w.instances["db-0"].runAs(t, 1234567)
	w.instances["db-1"].runAs(t, 7654321)
	w.build(2)
	w.connect("db-0").exec("CREATE TABLE ledger (id INT PRIMARY KEY)")
	w.connect("db-0").exec("INSERT INTO ledger VALUES (1)")
	w.equal()
	start := w.snapshot("db-0").GetServer().GetStartId()
	w.instances["db-0"].killMysqld()
	w.await("db-0", "it is open again", func(s *wire.Snapshot) bool {
		return s.GetServer().GetOpen() && s.GetServer().GetStartId() != start
	})
	w.equal()
}
