// SPDX-License-Identifier: Apache-2.0

package volume

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

// disk is a fake whose writes can stall or fail.
type disk struct {
	mu      sync.Mutex
	stalled chan struct{} // nil unless writes stall
	err     error
	writes  int
}

func (d *disk) write() error {
	d.mu.Lock()
	d.writes++
	stalled, err := d.stalled, d.err
	d.mu.Unlock()
	if stalled != nil {
		<-stalled
	}
	return err
}

// become sets the outcome of the next writes.
func (d *disk) become(stalled chan struct{}, err error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.stalled, d.err = stalled, err
}

func (d *disk) written() int {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.writes
}

func TestWatchReportsStallFailureAndRecovery(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := &disk{}
		w := &Watch{write: d.write, stat: func() (Space, error) { return Space{Size: 100, Free: 40}, nil }}
		// want advances the clock and checks the fault. least is 0 for no fault.
		want := func(after, least time.Duration, text string) {
			t.Helper()
			time.Sleep(after) // on the fake clock
			synctest.Wait()
			if got, why := w.Fault(); got < least || got > least+probeInterval || least == 0 && got > 0 || !strings.Contains(why, text) {
				t.Errorf("Fault() = %s %q, want %s %q", got, why, least, text)
			}
		}
		go w.Run(t.Context())
		want(time.Minute, 0, "")
		if n := d.written(); n > 0 {
			t.Errorf("%d writes while paused", n)
		}
		w.Resume()
		want(time.Minute, 0, "")
		if got := w.Space(); got != (Space{Size: 100, Free: 40}) {
			t.Errorf("Space() = %+v, want the values of the file system", got)
		}

		stalled := make(chan struct{})
		d.become(stalled, nil)
		want(probeInterval+stallThreshold, 0, "") // the write has not stalled for long enough yet
		want(time.Minute, time.Minute, "are stalled")
		if took := w.Took(); took < time.Minute {
			t.Errorf("Took() = %s during a longer stall", took)
		}
		d.become(nil, nil)
		close(stalled)
		want(0, 0, "")

		d.become(nil, &fs.PathError{Op: "write", Path: "/x", Err: syscall.ENOSPC})
		want(time.Minute, time.Minute-probeInterval, "fail: no space left on device")
		if !w.Full() {
			t.Error("Full() is false after ENOSPC")
		}
		d.become(nil, nil)
		want(probeInterval, 0, "")

		d.become(nil, syscall.EIO)
		want(time.Minute, time.Minute-probeInterval, "fail: input/output error")
		if w.Full() {
			t.Error("Full() is true after an I/O error")
		}
		w.Pause()
		want(0, 0, "")
		if why := w.WriteFailure(); !strings.Contains(why, "input/output error") {
			t.Errorf("WriteFailure() = %q after Pause", why)
		}
		time.Sleep(time.Hour)
		w.Resume()
		want(probeInterval, probeInterval, "input/output error") // counted from Resume, not from an hour ago
	})
}

func TestProbeRemovesItsFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "probe")
	if err := New(path).write(); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(path); !os.IsNotExist(err) {
		t.Errorf("the file is still there: %v", err)
	}
}
