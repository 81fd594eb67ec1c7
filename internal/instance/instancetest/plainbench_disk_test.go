// SPDX-License-Identifier: Apache-2.0

//go:build bench

package instancetest

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
)

func (w *world) command(name string, args ...string) string {
	w.t.Helper()
	out, err := exec.CommandContext(context.WithoutCancel(w.t.Context()), name, args...).CombinedOutput()
	if err != nil {
		w.t.Fatalf("%s %s: %v\n%s", name, strings.Join(args, " "), err, out)
	}
	return strings.TrimSpace(string(out))
}

// moveToSlowDisk replaces a directory with a copy on an ext4 file system whose device takes 1 ms more for each read.
// stop must end its users.
func (w *world) moveToSlowDisk(dir string, bytes int64, stop func()) {
	w.t.Helper()
	image, fuse := filepath.Join(w.t.TempDir(), "image"), w.t.TempDir()
	w.command("mkfs.ext4", "-q", "-E", "lazy_itable_init=0,lazy_journal_init=0", "-d", dir, image, strconv.FormatInt(bytes>>10, 10))
	disk := filepath.Join(fuse, "disk")
	server := exec.CommandContext(context.WithoutCancel(w.t.Context()), "nbdfuse", disk, "--command",
		"nbdkit", "--single", "--exit-with-parent", "--threads=64", "--filter=delay", "file", image, "rdelay=1ms")
	server.Stderr = os.Stderr
	w.must(server.Start())
	w.t.Cleanup(func() {
		w.must(unix.Unmount(fuse, unix.MNT_DETACH))
		_ = server.Process.Kill() // it may have noticed the unmount
		_ = server.Wait()
	})
	w.eventually("the slow disk exists", func() bool { return layout.Exists(disk) })
	device := w.command("losetup", "--find", "--show", "--direct-io=on", disk)
	w.t.Cleanup(func() { w.command("losetup", "--detach", device) })
	w.must(unix.Mount(device, dir, "ext4", 0, ""))
	w.t.Cleanup(func() {
		stop()
		w.eventually("the slow disk is unused", func() bool { return unix.Unmount(dir, 0) == nil })
	})
}
