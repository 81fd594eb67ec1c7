// SPDX-License-Identifier: Apache-2.0

package volume

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/support/linux"
)

const (
	// probeInterval is the time between two probe writes, each of which costs a sync.
	probeInterval = 2 * time.Second
	// stallThreshold is how long a write may take before it counts as stalled. A busy disk is slower than usual.
	stallThreshold = time.Second
	// probeSize is one block, so that the write fails on a full volume.
	probeSize = 4096
)

// Watch periodically writes a small file to a volume. It creates a new file each time, because overwriting an existing
// one succeeds even on a full volume.
type Watch struct {
	write  func() error
	stat   func() (Space, error)
	active atomic.Bool

	mu      sync.Mutex
	started time.Time // start of the running write; zero if there is none
	failing time.Time // start of the first failed write; zero after a success
	err     error     // of the last write
	took    time.Duration
	latency latency
	space   Space
}

// Space is the size and the free space of a file system, in bytes. It is zero if they could not be read.
type Space struct{ Size, Free int64 }

// Stat returns the space of the file system that holds dir.
func Stat(dir string) (Space, error) {
	var has unix.Statfs_t
	if err := unix.Statfs(dir, &has); err != nil {
		return Space{}, fmt.Errorf("read the free space of %s: %w", dir, err)
	}
	return Space{Size: int64(has.Blocks) * linux.BlockSize(&has), Free: int64(has.Bavail) * linux.BlockSize(&has)}, nil //nolint:gosec // no volume has 8 EiB
}

// IsInMemory reports whether dir is on a tmpfs, whose files count against the container's memory.
func IsInMemory(dir string) bool {
	const tmpfs = 0x01021994
	var has unix.Statfs_t
	return unix.Statfs(dir, &has) == nil && has.Type == tmpfs
}

// New returns a watch that writes a file at path.
func New(path string) *Watch {
	return &Watch{
		write: func() error { return errors.Join(marker.WriteSynced(path, make([]byte, probeSize)), os.Remove(path)) },
		stat:  func() (Space, error) { return Stat(filepath.Dir(path)) },
	}
}

// Resume starts the probe writes. The duration of an earlier failure counts from now.
func (w *Watch) Resume() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.active.Swap(true) && !w.failing.IsZero() {
		w.failing = time.Now()
	}
}

// Pause stops the probe writes and the reporting of faults.
func (w *Watch) Pause() { w.active.Store(false) }

// Run probes the volume until ctx is canceled. It starts paused.
func (w *Watch) Run(ctx context.Context) {
	tick := time.NewTicker(probeInterval)
	defer tick.Stop()
	for {
		if w.active.Load() {
			w.probe(ctx)
		}
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
}

// probe writes once. A stalled write cannot be interrupted, so it runs in a goroutine that is abandoned when ctx is
// canceled.
func (w *Watch) probe(ctx context.Context) {
	w.mu.Lock()
	w.started = time.Now()
	w.mu.Unlock()
	done := make(chan struct{})
	go func() {
		defer close(done)
		err := w.write()
		space, _ := w.stat() // the next probe retries
		w.record(err, space)
	}()
	select {
	case <-ctx.Done():
	case <-done:
	}
}

func (w *Watch) record(err error, space Space) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.took, w.space = time.Since(w.started), space
	switch {
	case err == nil:
		w.failing, w.latency = time.Time{}, w.latency.after(w.took)
	case w.failing.IsZero():
		w.failing = w.started
	}
	w.started, w.err = time.Time{}, err
}

// Fault returns how long writes have been failing or stalled, and why. It returns 0 while they succeed.
func (w *Watch) Fault() (lasts time.Duration, why string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	stalls := !w.started.IsZero() && time.Since(w.started) > stallThreshold
	switch {
	case !w.active.Load():
	case !w.failing.IsZero():
		return time.Since(w.failing), describeFailure(w.err)
	case stalls:
		return time.Since(w.started), "writes to the volume are stalled"
	}
	return 0, ""
}

// Took returns the duration of the last probe write, or of the running one if that is longer. It returns 0 before the
// first write and while paused.
func (w *Watch) Took() time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case !w.active.Load():
		return 0
	case w.started.IsZero():
		return w.took
	}
	return max(w.took, time.Since(w.started))
}

// Slow reports whether most recent writes took longer than naming.SlowDiskWrite. It is false while paused.
func (w *Watch) Slow() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.active.Load() && w.latency.slow
}

// Full reports whether the last write failed for lack of space.
func (w *Watch) Full() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return errors.Is(w.err, unix.ENOSPC) || errors.Is(w.err, unix.EDQUOT)
}

// Space returns the space of the volume at the last write.
func (w *Watch) Space() Space {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.space
}

// WriteFailure explains why the last completed write failed, or returns "".
func (w *Watch) WriteFailure() (why string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.failing.IsZero() {
		return ""
	}
	return describeFailure(w.err)
}

func describeFailure(err error) string { return "writes to the volume fail: " + cause(err) }

// cause omits the probe file's path, which means nothing to users.
func cause(err error) string {
	if path, is := errors.AsType[*fs.PathError](err); is {
		return path.Err.Error()
	}
	return err.Error()
}
