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

// disk is one whose next writes end as they are told.
type disk struct {
	mu      sync.Mutex
	stalled chan struct{} // nil: it takes writes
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

// become tells how the next writes end.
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

func TestADiskThatStallsAndIsFullAndHeals(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := &disk{}
		w := &Watch{write: d.write, stat: func() (Space, error) { return Space{Size: 100, Free: 40}, nil }}
		// want lets time pass; least 0 stands for no trouble.
		want := func(after, least time.Duration, text string) {
			t.Helper()
			time.Sleep(after) // by the bubble's clock
			synctest.Wait()
			if got, why := w.Fault(); got < least || got > least+probeInterval || least == 0 && got > 0 || !strings.Contains(why, text) {
				t.Errorf("Trouble() = %s %q, want %s %q", got, why, least, text)
			}
		}
		go w.Run(t.Context())
		want(time.Minute, 0, "")
		if n := d.written(); n > 0 {
			t.Errorf("it wrote %d times while nobody cared", n)
		}
		w.Resume()
		want(time.Minute, 0, "")
		if got := w.Space(); got != (Space{Size: 100, Free: 40}) {
			t.Errorf("Room() = %+v, want what the file system says", got)
		}

		stalled := make(chan struct{})
		d.become(stalled, nil)
		want(probeInterval+stallThreshold, 0, "") // the write has just begun, or lasts for a moment only
		want(time.Minute, time.Minute, "do not return")
		if took := w.Took(); took < time.Minute {
			t.Errorf("Took() = %s while a write has not returned for longer", took)
		}
		d.become(nil, nil)
		close(stalled)
		want(0, 0, "")

		d.become(nil, &fs.PathError{Op: "write", Path: "/x", Err: syscall.ENOSPC})
		want(time.Minute, time.Minute-probeInterval, "takes no writes: no space left on device")
		if !w.Full() {
			t.Error("it does not say that the volume is full")
		}
		d.become(nil, nil)
		want(probeInterval, 0, "")

		d.become(nil, syscall.EIO)
		want(time.Minute, time.Minute-probeInterval, "takes no writes: input/output error")
		if w.Full() {
			t.Error("it takes a broken volume for a full one")
		}
		w.Pause()
		want(0, 0, "")
		if why := w.WriteFailure(); !strings.Contains(why, "input/output error") {
			t.Errorf("Refuses() = %q after it was paused", why)
		}
		time.Sleep(time.Hour)
		w.Resume()
		want(probeInterval, probeInterval, "input/output error") // not since an hour ago
	})
}

func TestAWriteLeavesNothingBehind(t *testing.T) {
	path := filepath.Join(t.TempDir(), "probe")
	if err := New(path).write(); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(path); !os.IsNotExist(err) {
		t.Errorf("the file is still there: %v", err)
	}
}
