// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"errors"
	"fmt"

	"github.com/keelson-dev/mysql-operator/internal/backup/history/listing"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// reportVersion tells the operator which version of MySQL a refused plan needs, if that is the cause.
func (r Runner) reportVersion(refusal error) {
	if other, is := errors.AsType[plan.VersionError](refusal); is {
		r.Report.Update(func(s *task.Status) { s.NeedsVersion = other.Needs.String() })
	}
}

// warnAboutSeries says so if a cluster gets another series than its source had at the target.
func (w *restoration) warnAboutSeries() {
	if had := w.plan.Version; w.Task.Kind == task.KindRestore && had.Major != 0 && had.Series() != w.server.Series() {
		w.warn(fmt.Sprintf("the source ran MySQL %s at that point, which was restored on %s", had, w.server))
	}
}

// versionAt returns the version on which a point of the archive that the task writes is best restored.
func (r Runner) versionAt(ctx context.Context, point listing.Point) (listing.Listing, error) {
	repo, err := r.Repository(ctx)
	if err != nil {
		return listing.Listing{}, err
	}
	timelines, err := repo.Timelines(ctx)
	if err != nil {
		return listing.Listing{}, err
	}
	v, err := plan.VersionFor(planStore(ctx, repo), timelines, plan.Request{
		Current: r.Task.Timeline.ID, SnapshotID: point.SnapshotID, Time: point.Time, GTID: point.GTID, BeforeGTID: point.BeforeGTID,
	})
	if err != nil || v.Major == 0 {
		return listing.Listing{}, err
	}
	return listing.Listing{MySQLVersion: v.String()}, nil
}
