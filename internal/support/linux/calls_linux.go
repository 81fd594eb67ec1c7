// SPDX-License-Identifier: Apache-2.0

package linux

import (
	"errors"
	"os"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// SyncFileSystem writes out the whole file system that holds a file.
func SyncFileSystem(f *os.File) error {
	return unix.Syncfs(int(f.Fd()))
}

// SyncData writes out the content of a file.
func SyncData(f *os.File) error {
	return unix.Fdatasync(int(f.Fd()))
}

// FreePrefix frees the first bytes of a file, and keeps its size.
func FreePrefix(f *os.File, bytes int64) error {
	return unix.Fallocate(int(f.Fd()), unix.FALLOC_FL_PUNCH_HOLE|unix.FALLOC_FL_KEEP_SIZE, 0, bytes)
}

// DropCache frees the clean pages of a file in the page cache.
func DropCache(f *os.File) error {
	return unix.Fadvise(int(f.Fd()), 0, 0, unix.FADV_DONTNEED)
}

// BlockSize returns the unit of the sizes of a file system.
func BlockSize(s *unix.Statfs_t) int64 {
	return s.Bsize
}

// DependentGroup makes a child the leader of a process group, and on Linux kills it when its parent dies.
func DependentGroup() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}

// ExitedChild returns the PID of a child that has exited without reaping it, or 0 if there is none.
func ExitedChild() (int, error) {
	// The library does not name si_pid. It follows three integers, aligned like the kernel's union (sigaction(2)).
	type child struct {
		signo, errno, code int32
		_                  [unsafe.Sizeof(uintptr(0)) - 4]byte
		pid                int32
	}
	for {
		var info unix.Siginfo
		if err := unix.Waitid(unix.P_ALL, 0, &info, unix.WEXITED|unix.WNOHANG|unix.WNOWAIT, nil); !errors.Is(err, unix.EINTR) {
			return int((*child)(unsafe.Pointer(&info)).pid), err //nolint:gosec // the layout is the kernel's ABI
		}
	}
}

// InterruptThread ends the blocking system call of a thread in another process.
func InterruptThread(pid, thread int) error {
	return unix.Tgkill(pid, thread, unix.SIGALRM)
}
