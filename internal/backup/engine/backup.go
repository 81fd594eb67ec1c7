// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/objectstore"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/repository"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/source"
)

const (
	day = 24 * time.Hour
	// cleanupTimeout fits in the grace period of a pod that is being deleted.
	cleanupTimeout = 20 * time.Second
)

// backup takes the backup unless an earlier attempt has completed it. Retention runs before it too, because a full
// store could otherwise never be freed.
func (r Runner) backup(ctx context.Context, copies []*repository.Repository) error {
	result := &task.BackupResult{ID: r.Task.Backup.ID}
	defer r.Report.Update(func(s *task.Status) { s.Backup = result })
	retentionErr := r.pruneAll(ctx, copies, result)
	r.begin(task.StageStarting, 0)
	room := &roomMaker{Runner: r, repo: copies[0], result: result}
	manifest, err := r.storeOnce(ctx, room.prepare(ctx, copies))
	if errors.Is(err, objectstore.ErrFull) {
		return errors.Join(err, retentionErr, room.failure, r.deleteUnfinished(ctx, copies))
	} else if err != nil {
		return err
	}
	result.GTIDSet, result.Size, result.Copies = manifest.GTIDSet.String(), manifest.Size(), len(copies)
	result.Warnings, result.Donor, result.MySQLVersion = manifest.Warnings, manifest.Donor, manifest.MySQLVersion
	if snapshot := manifest.VolumeSnapshot; snapshot != nil {
		result.VolumeSnapshot, result.Size = snapshot.Name, cmp.Or(snapshot.Size, result.Size)
	}
	if err := errors.Join(r.pruneAll(ctx, copies, result), room.reserveForArchive(ctx)); err != nil {
		// The backup exists, and the next one repeats the retention.
		result.Warnings = append(result.Warnings, err.Error())
	}
	if len(result.Yielded) > 0 {
		result.Warnings = append(result.Warnings, "the backup volume is too small for the retention, so these scheduled "+
			"backups were deleted early: "+strings.Join(result.Yielded, ", "))
	}
	for i, repo := range copies {
		recoverable, warnings := r.review(ctx, repo)
		if result.Warnings = append(result.Warnings, warnings...); i == 0 {
			r.Report.Update(func(s *task.Status) { s.Range = recoverable })
		}
	}
	return nil
}

func (r Runner) storeOnce(ctx context.Context, copies []*repository.Repository) (plan.Manifest, error) {
	for _, repo := range copies {
		if _, err := repo.EnsureTimeline(ctx, r.Task.Timeline); err != nil {
			return plan.Manifest{}, err
		}
	}
	manifest, err := copies[0].Backup(ctx, r.Task.Timeline.ID, r.Task.Backup.ID)
	if errors.Is(err, objectstore.ErrNotFound) {
		return r.store(ctx, copies)
	}
	return manifest, err
}

// store uploads the data and then the manifest.
func (r Runner) store(ctx context.Context, copies []*repository.Repository) (plan.Manifest, error) {
	request := r.Task.Backup
	upload, err := repository.BeginUpload(ctx, copies, r.Task.Timeline.ID, request.ID, time.Now())
	if err != nil {
		return plan.Manifest{}, err
	}
	defer func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), cleanupTimeout)
		defer cancel()
		if err := upload.Close(ctx); err != nil {
			r.Log.Error(err, "Failed to delete unused parts; a later backup or the deletion of this one removes them")
		}
	}()
	manifest, err := r.take(ctx, copies, upload)
	if err != nil {
		return manifest, err
	}
	manifest.Method, manifest.Name, manifest.Schedule = request.Method, request.Name, request.Schedule
	manifest.Writer, manifest.Suspect = r.Task.Writer.ID, r.Task.Suspect
	// Rounding up keeps the time an upper bound, and exact in Kubernetes fields that have no fractional seconds.
	manifest.Time = manifest.Time.UTC().Truncate(time.Second).Add(time.Second)
	if request.Keep == 0 && request.RetentionDays > 0 {
		manifest.Expires = manifest.Time.Add(time.Duration(request.RetentionDays) * day)
	}
	return upload.Commit(ctx, manifest)
}

func (r Runner) take(ctx context.Context, copies []*repository.Repository, upload *repository.Upload) (plan.Manifest, error) {
	if r.Task.External != nil {
		return r.dumpExternal(ctx, upload)
	}
	client, err := source.New(*r.Task.Cluster, r.Task.Timeline.ID)
	if err != nil {
		return plan.Manifest{}, err
	}
	defer func() { _ = client.Close() }() // nothing is pending
	b := clusterBackup{Runner: r, client: client, upload: upload}
	manifest := plan.Manifest{Database: r.Task.Cluster.Database, Owner: r.Task.Cluster.Owner}
	switch r.Task.Backup.Method {
	case plan.Physical:
		err = b.physical(ctx, &manifest)
	case plan.Logical:
		err = b.logical(ctx, &manifest)
	case plan.Snapshot:
		err = b.snapshot(ctx, &manifest)
	case plan.Incremental:
		err = b.incremental(ctx, copies, &manifest)
	default:
		err = task.Permanent(fmt.Errorf("unknown backup method %q", r.Task.Backup.Method))
	}
	return manifest, err
}

// uploadStream stores what produce writes as the parts of a backup. If produce fails, so does the upload.
func (r Runner) uploadStream(
	ctx context.Context, upload *repository.Upload, manifest *plan.Manifest, produce func(context.Context, io.Writer) error,
) error {
	return pipe(ctx, produce, func(ctx context.Context, from io.Reader) (err error) {
		manifest.Parts, manifest.DataSize, err = upload.Write(ctx, io.TeeReader(from, progressWriter{r.Report}))
		return err
	})
}

type progressWriter struct{ report *task.Reporter }

func (w progressWriter) Write(p []byte) (int, error) {
	w.report.Add(int64(len(p)))
	return len(p), nil
}

// pipe runs a producer and a consumer together and returns the error of the one that failed first.
func pipe(
	ctx context.Context, produce func(context.Context, io.Writer) error, consume func(context.Context, io.Reader) error,
) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	reader, writer := io.Pipe()
	produced := make(chan error, 1)
	go func() {
		err := produce(ctx, writer)
		if err != nil {
			cancel(err)
		}
		writer.CloseWithError(err)
		produced <- err
	}()
	err := consume(ctx, reader)
	if err == nil {
		_, err = io.Copy(io.Discard, reader) // a tar reader stops before the padding
	}
	if err != nil {
		cancel(err)
	}
	_ = reader.CloseWithError(err) // it never fails
	if errors.Join(err, <-produced) != nil {
		return context.Cause(ctx)
	}
	return nil
}
