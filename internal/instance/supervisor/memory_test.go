// SPDX-License-Identifier: Apache-2.0

package supervisor

import (
	"errors"
	"syscall"
	"testing"
)

// A SIGKILL counts as an OOM kill only if the kernel's counter rose.
func TestKilledProcessIsNotOutOfMemory(t *testing.T) {
	p := shell(t, New(), "exec sleep 60", nil)
	if err := p.Kill(); err != nil {
		t.Fatal(err)
	}
	if !wasKilled(p.Err()) || p.OutOfMemory() {
		t.Errorf("killed: %v, out of memory: %v", p.Err(), p.OutOfMemory())
	}
	if ended := shell(t, New(), "exit 137", nil); wasKilled(ended.Err()) {
		t.Errorf("%v counts as a kill", ended.Err())
	}
}

// An OOM-killed mysqld does not respond while its memory is freed, so the manager may kill it too. That must not hide
// the OOM kill.
func TestKillOfDyingProcessKeepsOriginalCause(t *testing.T) {
	first, second := shell(t, New(), "exec sleep 60", nil), shell(t, New(), "exec sleep 60", nil)
	if err := errors.Join(first.Kill(), second.Signal(syscall.SIGKILL), second.Kill()); err != nil {
		t.Fatal(err)
	}
	if !first.killed.Load() || second.killed.Load() {
		t.Errorf("killed = %v if Kill was first and %v if it was second, want true and false", first.killed.Load(), second.killed.Load())
	}
}

func TestStatusShowsDying(t *testing.T) {
	for status, want := range map[string]bool{
		"Threads:\t41\nShdPnd:\t0000000000000100\n":                            true,
		"Threads:\t0\nShdPnd:\t0000000000000000\n":                             true,
		"Threads:\t41\nShdPnd:\t0000000000004000\nSigBlk:\t0000000000000100\n": false, // SIGTERM
	} {
		if got := statusShowsDying(status); got != want {
			t.Errorf("%q: %v, want %v", status, got, want)
		}
	}
}
