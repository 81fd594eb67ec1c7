// SPDX-License-Identifier: Apache-2.0

//go:build !linux

package linux

import (
	"errors"
	"os"
	"syscall"

	"golang.org/x/sys/unix"
)

// SyncFileSystem writes out the whole file system that holds a file.
func SyncFileSystem(*os.File) error { return errors.ErrUnsupported }

// SyncData writes out the content of a file.
func SyncData(*os.File) error { return errors.ErrUnsupported }

// FreePrefix frees the first bytes of a file, and keeps its size.
func FreePrefix(*os.File, int64) error { return errors.ErrUnsupported }

// DropCache frees the clean pages of a file in the page cache.
func DropCache(*os.File) error { return errors.ErrUnsupported }

// BlockSize returns the unit of the sizes of a file system.
func BlockSize(s *unix.Statfs_t) int64 { return int64(s.Bsize) }

// DependentGroup makes a child the leader of a process group, and on Linux kills it when its parent dies.
func DependentGroup() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }

// ExitedChild returns the PID of a child that has exited without reaping it, or 0 if there is none.
func ExitedChild() (int, error) { return 0, errors.ErrUnsupported }

// InterruptThread ends the blocking system call of a thread in another process.
func InterruptThread(int, int) error { return errors.ErrUnsupported }
