// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"github.com/keelson-dev/mysql-operator/internal/backup/objectstore"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
	"github.com/keelson-dev/mysql-operator/internal/support/linux"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/watchdog"
)

const volumeInterval = 5 * time.Second

// supervise runs the task under a deadline on its progress, and reports the state of its store meanwhile.
func (r Runner) supervise(ctx context.Context) error {
	ctx = objectstore.WatchRetries(ctx, func(err error) {
		var failure *task.StoreFailure
		if err != nil {
			failure = &task.StoreFailure{Cause: objectstore.Cause(err), Error: err.Error()}
		}
		r.Report.Update(func(s *task.Status) { s.Retrying = failure })
	})
	if r.Task.Kind == task.KindArchive {
		var group sync.WaitGroup
		defer group.Wait()
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		group.Go(func() { r.watchVolume(ctx) })
		return r.dispatch(ctx) // It never ends, and the operator reports its lag.
	}
	ctx = objectstore.CountListed(ctx, &r.Report.Steps)
	sample := func() watchdog.Sample {
		return watchdog.Sample{Progress: r.Report.Status().Progress, Transferred: watchdog.Transferred(), Listed: r.Report.Steps.Load()}
	}
	return watchdog.Run(ctx, sample, func(ctx context.Context) error {
		if r.Task.Site != nil {
			return explainFullVolume(r.inWorkDir(func(r Runner) error { return r.copySite(ctx) }))
		}
		if r.Task.Kind == task.KindIndexCreate {
			return r.createIndex(ctx)
		}
		if r.Task.Kind == task.KindInspect {
			r.measureVolume()
		}
		return r.dispatch(ctx)
	})
}

func (r Runner) watchVolume(ctx context.Context) {
	r.measureVolume()
	for backoff.Sleep(ctx, volumeInterval) {
		r.measureVolume()
	}
}

// measureVolume reports the free space of the first store if it is a volume.
func (r Runner) measureVolume() {
	if len(r.Task.Stores) == 0 || r.Task.Stores[0].Mount == "" {
		return
	}
	var volume *task.Volume
	if measured, err := measure(r.Task.Stores[0].Mount); err == nil && measured.Bytes > 0 {
		measured.Path, volume = r.Task.Stores[0].Path, &measured
	}
	r.Report.Update(func(s *task.Status) { s.Volume = volume })
}

// measure returns the space of the file system that holds a path.
func measure(path string) (task.Volume, error) {
	var stat unix.Statfs_t
	err := unix.Statfs(path, &stat)
	//nolint:gosec // no file system has 2^63 bytes or inodes
	return task.Volume{
		Bytes: int64(stat.Blocks) * linux.BlockSize(&stat), FreeBytes: int64(stat.Bavail) * linux.BlockSize(&stat),
		Inodes: int64(stat.Files), FreeInodes: int64(stat.Ffree),
	}, err
}
