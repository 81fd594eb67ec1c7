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
)

const (
	// probeInterval is how long it rests between two writes: each costs the disk one more sync.
	probeInterval = 2 * time.Second
	// stallThreshold is how long a write may take: a disk that is busy takes longer than usual, and takes it all the same.
	stallThreshold = time.Second
	// probeSize is a block, so that a full volume has no room for it.
	probeSize = 4096
)

// Watch writes a little to a volume now and then, each time to a new file: an old one has its blocks, full volume or not.
type Watch struct {
	write  func() error
	stat   func() (Space, error)
	active atomic.Bool

	mu      sync.Mutex
	started time.Time // of the write that is under way; zero: none is
	failing time.Time // since when no write has worked; zero: the last one did
	err     error     // of the last write
	took    time.Duration
	latency latency
	space   Space
}

// Space is the size of a file system and how much of it is free, in bytes. It is zero where the file system could not be asked.
type Space struct{ Size, Free int64 }

// Stat asks the file system that dir is on.
func Stat(dir string) (Space, error) {
	var has unix.Statfs_t
	if err := unix.Statfs(dir, &has); err != nil {
		return Space{}, fmt.Errorf("ask the file system of %s for its room: %w", dir, err)
	}
	return Space{Size: int64(has.Blocks) * has.Bsize, Free: int64(has.Bavail) * has.Bsize}, nil //nolint:gosec // no volume has 8 EiB
}

// New returns a watch that writes a file at path.
func New(path string) *Watch {
	return &Watch{
		write: func() error { return errors.Join(marker.WriteSynced(path, make([]byte, probeSize)), os.Remove(path)) },
		stat:  func() (Space, error) { return Stat(filepath.Dir(path)) },
	}
}

// Resume makes Run write: somebody cares. What was wrong before has lasted from now on.
func (w *Watch) Resume() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.active.Swap(true) && !w.failing.IsZero() {
		w.failing = time.Now()
	}
}

// Pause makes it write nothing any more, and tell of no trouble.
func (w *Watch) Pause() { w.active.Store(false) }

// Run watches until ctx ends. It begins paused.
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

// probe writes once. Nothing ends a write that does not return, so it has a goroutine that is left behind with it when ctx ends.
func (w *Watch) probe(ctx context.Context) {
	w.mu.Lock()
	w.started = time.Now()
	w.mu.Unlock()
	done := make(chan struct{})
	go func() {
		defer close(done)
		err := w.write()
		space, _ := w.stat() // it is asked again in a moment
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

// Fault is for how long the volume has taken no write, and why; 0 while it does.
func (w *Watch) Fault() (lasts time.Duration, why string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	stalls := !w.started.IsZero() && time.Since(w.started) > stallThreshold
	switch {
	case !w.active.Load():
	case !w.failing.IsZero():
		return time.Since(w.failing), describeFailure(w.err)
	case stalls:
		return time.Since(w.started), "writes to the volume do not return"
	}
	return 0, ""
}

// Took is how long a small file took to be written and synced: the last one, or the one that is under way if that has lasted longer. 0: none was
// written yet, or nobody cares.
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

// Slow tells that most of the last writes took longer than naming.SlowDiskWrite; false while nobody cares.
func (w *Watch) Slow() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.active.Load() && w.latency.slow
}

// Full tells that the volume had no room when it was written to last.
func (w *Watch) Full() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return errors.Is(w.err, unix.ENOSPC) || errors.Is(w.err, unix.EDQUOT)
}

// Space is what the volume had when it was written to last.
func (w *Watch) Space() Space {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.space
}

// WriteFailure says why the volume took no write when that was tried last; empty when it did, or when a write has not ended yet.
func (w *Watch) WriteFailure() (why string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.failing.IsZero() {
		return ""
	}
	return describeFailure(w.err)
}

func describeFailure(err error) string { return "the volume takes no writes: " + cause(err) }

// cause leaves out the path, which says nothing to people.
func cause(err error) string {
	if path, is := errors.AsType[*fs.PathError](err); is {
		return path.Err.Error()
	}
	return err.Error()
}
