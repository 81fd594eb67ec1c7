// SPDX-License-Identifier: Apache-2.0

package supervisor

import (
	"unsafe"

	"golang.org/x/sys/unix"
)

// childOf returns si_pid of a siginfo that waitid filled in, or 0 if no child has exited. The library does not name
// that field; it follows the three leading integers, aligned like the kernel's union (sigaction(2)).
func childOf(info *unix.Siginfo) int {
	type child struct {
		signo, errno, code int32
		_                  [unsafe.Sizeof(uintptr(0)) - 4]byte
		pid                int32
	}
	return int((*child)(unsafe.Pointer(info)).pid) //nolint:gosec // the layout is the kernel's ABI
}
