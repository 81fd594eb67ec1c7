// SPDX-License-Identifier: Apache-2.0

package supervisor

import (
	"errors"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
)

// OutOfMemory waits for the process to exit and reports whether it was OOM-killed.
func (p *Process) OutOfMemory() bool {
	<-p.exited
	return p.outOfMemory
}

// wasKilled reports whether the error of Wait means that the process died of SIGKILL.
func wasKilled(err error) bool {
	var exit *exec.ExitError
	if !errors.As(err, &exit) {
		return false
	}
	status, is := exit.Sys().(syscall.WaitStatus)
	return is && status.Signaled() && status.Signal() == syscall.SIGKILL
}

// isDying reports whether a process has received SIGKILL or is gone. One with much memory takes a while to exit, and
// does not respond meanwhile.
func isDying(pid int) bool {
	status, err := os.ReadFile("/proc/" + strconv.Itoa(pid) + "/status")
	return err != nil || statusShowsDying(string(status))
}

// statusShowsDying parses proc_pid_status(5): SIGKILL stays in the shared pending set, and a process that is being
// reaped has no threads.
func statusShowsDying(status string) bool {
	for line := range strings.Lines(status) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), ":\t")
		pending, _ := strconv.ParseUint(value, 16, 64)
		if name == "Threads" && value == "0" || name == "ShdPnd" && pending&(1<<(syscall.SIGKILL-1)) != 0 {
			return true
		}
	}
	return false
}
