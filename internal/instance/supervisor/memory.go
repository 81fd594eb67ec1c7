// SPDX-License-Identifier: Apache-2.0

package supervisor

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
)

// cgroups is where a container sees its own.
const cgroups = "/sys/fs/cgroup"

// memoryKills counts the processes that the kernel has killed since this container had used up its memory; 0 where it does not tell. With
// cgroup v2 the kubelet usually has it kill the whole container, and says so itself (singleProcessOOMKill).
func memoryKills(cgroups string) int {
	for _, file := range []string{"memory.events", "memory/memory.oom_control"} { // v2, v1
		text, err := os.ReadFile(filepath.Join(cgroups, file)) //nolint:gosec // a fixed folder
		if err != nil {
			continue
		}
		for line := range strings.Lines(string(text)) {
			if count, is := strings.CutPrefix(line, "oom_kill "); is {
				n, _ := strconv.Atoi(strings.TrimSpace(count))
				return n
			}
		}
	}
	return 0
}

// OutOfMemory tells whether the kernel killed the process since its container had used up its memory. It waits for the end.
func (p *Process) OutOfMemory() bool {
	<-p.exited
	return p.outOfMemory
}

// wasKilled tells whether a process ended by SIGKILL, by the error of its Wait.
func wasKilled(err error) bool {
	var exit *exec.ExitError
	if !errors.As(err, &exit) {
		return false
	}
	status, is := exit.Sys().(syscall.WaitStatus)
	return is && status.Signaled() && status.Signal() == syscall.SIGKILL
}

// isDying tells that a process has got SIGKILL, or is gone. One with much memory takes a while to go, and answers nobody meanwhile.
func isDying(pid int) bool {
	status, err := os.ReadFile("/proc/" + strconv.Itoa(pid) + "/status")
	return err != nil || statusShowsDying(string(status))
}

// statusShowsDying reads that from proc_pid_status(5): the signal stays among those that are pending for all threads, and none is left of one that is being reaped.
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
