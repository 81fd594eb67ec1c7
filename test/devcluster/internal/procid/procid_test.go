// SPDX-License-Identifier: Apache-2.0

package procid_test

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"testing"

	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/procid"
)

func TestRecordOfRunningProcessIsAlive(t *testing.T) {
	t.Parallel()
	r, err := procid.Of(os.Getpid())
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "self.pid")
	if err := r.Save(path); err != nil {
		t.Fatal(err)
	}
	got, err := procid.Load(path)
	if err != nil || got != r || !got.Alive() {
		t.Errorf("Load() = %+v, %v; want %+v, alive", got, err, r)
	}
}

// The same PID with another start time or boot ID is a different process.
func TestRecycledIDIsNotSignalled(t *testing.T) {
	t.Parallel()
	sleeper := exec.CommandContext(t.Context(), "sleep", "60")
	if err := sleeper.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = sleeper.Process.Kill(); _ = sleeper.Wait() })
	r, err := procid.Of(sleeper.Process.Pid)
	if err != nil {
		t.Fatal(err)
	}
	unrelatedRecords := map[string]procid.Record{
		"started later":   {PID: r.PID, Start: r.Start + 1, Boot: r.Boot},
		"of another boot": {PID: r.PID, Start: r.Start, Boot: "another"},
	}
	for name, unrelated := range unrelatedRecords {
		if err := unrelated.Signal(syscall.SIGKILL); !errors.Is(err, procid.ErrGone) {
			t.Errorf("Signal() to a process %s = %v, want ErrGone", name, err)
		}
	}
	if !r.Alive() {
		t.Error("an unrelated process was killed")
	}
}

func TestDeadProcess(t *testing.T) {
	t.Parallel()
	child := exec.CommandContext(t.Context(), "sleep", "60")
	if err := child.Start(); err != nil {
		t.Fatal(err)
	}
	r, err := procid.Of(child.Process.Pid)
	if err != nil {
		t.Fatal(err)
	}
	if err := r.Signal(syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	_ = child.Wait() // "signal: killed" is expected.
	if r.Alive() {
		t.Error("Alive() after the process was killed and waited for")
	}
	if err := r.Signal(syscall.SIGTERM); !errors.Is(err, procid.ErrGone) {
		t.Errorf("Signal() = %v, want ErrGone", err)
	}
}

// The kernel lists children under the thread that created them, and a Go program has many threads.
func TestChildOfAnyThread(t *testing.T) {
	t.Parallel()
	parent, err := procid.Of(os.Getpid())
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "meow")
	for range 20 {
		if out, err := exec.CommandContext(t.Context(), "cp", "/bin/cat", file).CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		cat := exec.CommandContext(t.Context(), file)
		in, errIn := cat.StdinPipe()
		out, errOut := cat.StdoutPipe()
		if err := errors.Join(errIn, errOut, cat.Start()); err != nil {
			t.Fatal(err)
		}
		// After it has answered, it has completed exec.
		_, errIn = in.Write([]byte("here"))
		_, errOut = out.Read(make([]byte, 4))
		child, err := procid.Of(cat.Process.Pid)
		if err := errors.Join(errIn, errOut, err); err != nil {
			t.Fatal(err)
		}
		if !slices.Contains(parent.Children(), child) || child.Program() != "meow" || child.Replaced() {
			t.Errorf("%+v runs %q, replaced: %t; the children are %+v", child, child.Program(), child.Replaced(), parent.Children())
		}
		if err := os.Remove(file); err != nil || !child.Replaced() {
			t.Errorf("the program was removed (%v), and Replaced() is false", err)
		}
		if err := errors.Join(in.Close(), cat.Wait()); err != nil {
			t.Fatal(err)
		}
	}
}

func TestLoadMissing(t *testing.T) {
	t.Parallel()
	if _, err := procid.Load(filepath.Join(t.TempDir(), "none")); !errors.Is(err, procid.ErrGone) {
		t.Errorf("Load() = %v, want ErrGone", err)
	}
}
