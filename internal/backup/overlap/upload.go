// SPDX-License-Identifier: Apache-2.0

package overlap

import (
	"context"
	"io"
	"iter"
	"maps"
	"runtime/debug"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"

	"github.com/keelson-dev/mysql-operator/internal/backup/datadir"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/repository"
)

const (
	// The directory is listed every scanInterval, but for at most one part in scanShare of the time.
	scanInterval = 50 * time.Millisecond
	scanShare    = 50
	// maxFiles bounds the memory for the tar headers of sections.
	maxFiles = 1 << 14
)

// Upload is that of a data directory which a clone creates.
type Upload struct {
	early     *repository.Early
	directory string
	log       logr.Logger
	forecast  atomic.Pointer[forecast]

	stopped chan struct{}
	running sync.WaitGroup
	// files are those that have a section, in order, and next has the position of each one's next guess.
	files []string
	next  map[string]repository.Position
}

// New returns an upload that has not started.
func New(upload *repository.Upload, directory string, log logr.Logger) *Upload {
	return &Upload{early: upload.Early(), directory: directory, log: log, next: map[string]repository.Position{}}
}

// Start stores parts in the background until Stop is called.
func (u *Upload) Start(ctx context.Context) {
	u.stopped = make(chan struct{})
	u.running.Go(func() {
		if err := u.early.Store(ctx, u.guesses); err != nil && ctx.Err() == nil {
			u.log.Error(err, "Failed to upload during the clone; the upload will continue after the check")
		}
		debug.FreeOSMemory() // for the server that checks the copy
	})
}

// Stop returns the files that need a section in the archive. It lets the writes in flight finish, because a canceled
// one could arrive after the cleanup. It may be called again, and without Start.
func (u *Upload) Stop() []string {
	if u.stopped != nil {
		close(u.stopped)
		u.running.Wait()
		u.stopped = nil
	}
	return u.files
}

// Finish follows Stop, and is repository.Early.Finish.
func (u *Upload) Finish(
	ctx context.Context, head io.Reader, sections []*io.SectionReader, progress io.Writer,
) (parts []plan.Part, size int64, err error) {
	stored := u.early.Count()
	if parts, size, err = u.early.Finish(ctx, head, sections, progress); err == nil {
		u.log.Info("Stored the data directory", "earlyParts", stored, "changedParts", stored-u.early.Count())
	}
	return parts, size, err
}

// guesses returns each full part of the tablespaces once, when it has arrived.
func (u *Upload) guesses(ctx context.Context) iter.Seq[repository.Guess] {
	return func(yield func(repository.Guess) bool) {
		for pause := time.Duration(0); u.sleep(ctx, pause); {
			began := time.Now()
			arrived := u.scan()
			again := began.Add(max(scanInterval, scanShare*time.Since(began)))
			for _, name := range slices.Sorted(maps.Keys(arrived)) {
				for at := u.next[name]; offset(at)+repository.PartSize <= arrived[name]; at = u.next[name] {
					if !u.sleep(ctx, 0) || !yield(u.guess(name)) {
						return
					}
				}
			}
			pause = time.Until(again)
		}
	}
}

// sleep reports whether the upload continues after a pause.
func (u *Upload) sleep(ctx context.Context, pause time.Duration) bool {
	select {
	case <-u.stopped:
	case <-ctx.Done():
	case <-time.After(pause):
	}
	select {
	case <-u.stopped:
		return false
	default:
		return ctx.Err() == nil
	}
}

func offset(at repository.Position) int64 { return int64(at.Part) * repository.PartSize }

// scan returns how much has arrived of the files that may have a new part.
func (u *Upload) scan() map[string]int64 {
	arrived := map[string]int64{}
	if f := u.forecast.Load(); f == nil || f.horizon == 0 {
		return arrived
	}
	for name, size := range datadir.Tablespaces(u.directory, repository.PartSize) {
		at, known := u.next[name]
		if size-offset(at) >= repository.PartSize && (known || len(u.files)+len(arrived) < maxFiles) {
			arrived[name] = datadir.WrittenUntil(u.directory, name, offset(at))
		}
	}
	return arrived
}

// guess returns the next part of a file.
func (u *Upload) guess(name string) repository.Guess {
	at, known := u.next[name]
	if !known {
		at.Section, u.files = len(u.files), append(u.files, name)
	}
	u.next[name] = repository.Position{Section: at.Section, Part: at.Part + 1}
	return repository.Guess{Position: at, Read: func(into []byte) bool {
		f := u.forecast.Load()
		// DDL on the donor can make the clone delete or rename the file.
		return datadir.ReadAt(u.directory, name, into, offset(at)) == nil && newestChange(into, f.pageSize) <= f.horizon
	}}
}
