// SPDX-License-Identifier: Apache-2.0

package supervisor

import (
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

func TestMemoryKillsReadsBothCgroupVersions(t *testing.T) {
	for file, text := range map[string]string{
		"memory.events":             "low 0\nhigh 0\nmax 12\noom 3\noom_kill 2\noom_group_kill 1\n",
		"memory/memory.oom_control": "oom_kill_disable 0\nunder_oom 0\noom_kill 2\n",
	} {
		dir := t.TempDir()
		if got := memoryKills(dir); got != 0 {
			t.Errorf("without %s: %d", file, got)
		}
		path := filepath.Join(dir, file)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if got := memoryKills(dir); got != 2 {
			t.Errorf("%s: %d, want 2", file, got)
		}
	}
}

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
