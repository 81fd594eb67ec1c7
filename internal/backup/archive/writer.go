// SPDX-License-Identifier: Apache-2.0

package archive

import (
	"context"
	"fmt"
	"io"
	"maps"
	"time"

	"github.com/go-logr/logr"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/repository"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/task/source"
)

const (
	checkpointInterval = time.Minute
	checkpointTimeout  = 2 * time.Second
)

// writer appends segments to the archive and begins runs as needed. It outlives the connections to a primary.
type writer struct {
	repo     *repository.Repository
	timeline plan.Timeline
	// id is that of the plan.Writer.
	id     string
	dir    string
	status *status
	log    logr.Logger

	stored position
	// end is the set that the next segment continues from.
	end gtid.Set
	// mustRecord is true while a run has to be stored even if it has no segment.
	mustRecord bool

	// run is the most recent run. Its record may not have been stored if unconfirmed is true.
	run         plan.Run
	unconfirmed bool
	// segments is nil if the next segment needs a new run.
	segments *repository.SegmentWriter
	// superseded is a run without segments that run replaces.
	superseded *plan.Run
	// evidence is the time of the last segment or checkpoint.
	evidence time.Time
}

// resume prepares for the transactions of a primary. The current run continues if they follow it directly.
func (w *writer) resume(primary source.Primary) error {
	stored := w.stored
	if w.unconfirmed && primary.Epoch < w.run.Epoch {
		stored.epoch = w.run.Epoch // its record may exist
	}
	from, err := startFrom(stored, w.timeline.Fork, primary)
	if err != nil {
		return err
	}
	if !from.gap.IsEmpty() {
		w.log.Info("The primary has purged binlogs that are not archived; a full backup is needed",
			"primary", primary.Instance.Name, "missing", from.gap.String())
	}
	// A single instance is upgraded within its epoch. Restores choose their version by the runs, even empty ones.
	from.record = from.record || w.run.MySQLVersion != "" && w.run.MySQLVersion != primary.Version
	if from.record || !from.set.Equal(w.end) {
		w.segments = nil
	}
	w.end, w.mustRecord = from.set, from.record
	return nil
}

// recordStart stores a new epoch, a gap or the beginning of the archive.
func (w *writer) recordStart(ctx context.Context, primary source.Primary) error {
	if !w.mustRecord {
		return nil
	}
	return w.beginRun(ctx, primary)
}

func (w *writer) beginRun(ctx context.Context, primary source.Primary) error {
	// A store outage must not leave a run for each attempt. So an unconfirmed record is written again under the same
	// name, and a run whose first segment failed is deleted once another has taken its place.
	sameStart := !w.run.Created.IsZero() && w.run.Epoch == primary.Epoch && w.run.Start.Equal(w.end)
	if !sameStart || !w.unconfirmed || w.run.MySQLVersion != primary.Version {
		if previous := w.run; sameStart {
			w.superseded = &previous
		}
		// Runs are ordered by time, and the previous archiver's clock may have been ahead.
		w.stored.created = plan.Later(time.Now().UTC(), w.stored.created.Add(time.Microsecond))
		w.run = plan.Run{
			Epoch: primary.Epoch, Created: w.stored.created, Primary: primary.Instance.Name, Writer: w.id,
			PrimarySet: primary.Executed, Start: w.end, Variables: primary.Variables, MySQLVersion: primary.Version,
		}
	}
	segments, err := w.repo.BeginRun(ctx, w.timeline.ID, w.run, w.dir)
	if w.unconfirmed = err != nil; err != nil {
		return fmt.Errorf("begin an archive run: %w", err)
	}
	w.log.Info("Began an archive run", "run", w.run.ID(), "primary", w.run.Primary, "start", w.end.String())
	w.segments = segments
	w.stored.exists, w.stored.epoch, w.stored.archived = true, primary.Epoch, w.end
	w.status.runBegan(w.run)
	if w.mustRecord {
		w.mustRecord = false
		w.status.historyChanged()
	}
	w.deleteSuperseded(ctx)
	return nil
}

func (w *writer) deleteSuperseded(ctx context.Context) {
	if w.superseded == nil {
		return
	}
	if err := w.repo.DeleteRun(ctx, w.timeline.ID, *w.superseded); err != nil {
		w.log.Error(err, "Failed to delete an empty archive run", "run", w.superseded.ID())
	}
	w.superseded = nil
}

// put stores the next segment.
func (w *writer) put(ctx context.Context, primary source.Primary, header plan.SegmentHeader, file io.Reader) error {
	if !maps.Equal(w.run.Variables, primary.Variables) {
		w.segments = nil // a restore replays each run with the variables in its record
	}
	if w.segments == nil {
		if err := w.beginRun(ctx, primary); err != nil {
			return err
		}
	}
	header.Before = w.end
	if err := w.segments.Put(ctx, header, file); err != nil {
		w.segments = nil
		return fmt.Errorf("upload binlogs: %w", err)
	}
	w.end = header.After()
	w.stored.archived, w.evidence = w.end, time.Now()
	w.status.uploaded(header)
	return nil
}

// checkpoint records that the archive holds an observation, if no segment has shown that recently. A failure only
// shortens the times that can be restored, so it must not delay the next segment.
func (w *writer) checkpoint(ctx context.Context, seen observation) {
	if seen.at.Sub(w.evidence) < checkpointInterval {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, checkpointTimeout)
	defer cancel()
	w.evidence = seen.at
	err := w.repo.PutCheckpoint(ctx, w.timeline.ID, plan.Checkpoint{Time: seen.at.UTC(), GTIDSet: seen.Executed, Epoch: seen.Epoch})
	if err != nil {
		w.log.Error(err, "Failed to record that the archive is complete")
	}
}
