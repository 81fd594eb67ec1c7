// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"fmt"
	"path/filepath"
	"regexp"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/repository"
	"github.com/keelson-dev/mysql-operator/internal/kube/finding"
	"github.com/keelson-dev/mysql-operator/internal/mysql/autonumber"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/tempserver"
)

// restoration builds the restored data in the work directory.
type restoration struct {
	Runner
	repo      *repository.Repository
	plan      plan.Restore
	directory string
	// server is the version of this pod's mysqld.
	server version.MySQL
	pin    *pinner
	// builds counts the plans whose data has been downloaded.
	builds   int
	warnings []string
	timing   task.RestoreTiming
	// numbered are the tables to which the replay has added AUTO_INCREMENT values.
	numbered []autonumber.Table
	// failedChecks are the comparisons of numbered rows that had failed before the replay. It is nil until then.
	failedChecks map[autonumber.Check]bool
	differences  []difference
	// accepted is the finding about the restored point, once a table restore has passed it.
	accepted finding.Finding
	// usedSnapshot is true once the data of a work volume from a snapshot has been taken, and snapshotRejection is why
	// the restore then had to look for another base.
	usedSnapshot      bool
	snapshotRejection string
}

// Restore offers a restored point, or a copy of the other site, to the cluster.
func Restore(ctx context.Context, r Runner) error {
	if r.Task.Site != nil {
		return explainFullVolume(r.inWorkDir(func(r Runner) error { return r.copySite(ctx) }))
	}
	return r.restore(ctx, (*restoration).serve)
}

// Drill checks the tables of the latest point.
func Drill(ctx context.Context, r Runner) error { return r.restore(ctx, (*restoration).drill) }

// OnCopy restores the task's point on a temporary server, and uses it.
func (r Runner) OnCopy(ctx context.Context, use func(*tempserver.Server) error) error {
	return r.restore(ctx, func(_ *restoration, _ context.Context, server *tempserver.Server) error { return use(server) })
}

// pointUse is what a task does with the verified data.
type pointUse func(*restoration, context.Context, *tempserver.Server) error

func (r Runner) restore(ctx context.Context, use pointUse) error {
	repo, err := r.Repository(ctx)
	if err != nil {
		return err
	}
	return r.inWorkDir(func(r Runner) error { return r.restoreFrom(ctx, repo, use) })
}

// restoreFrom builds and verifies the data, and then uses it.
func (r Runner) restoreFrom(ctx context.Context, repo *repository.Repository, use pointUse) error {
	if r.Task.Restore == nil {
		r.Task.Restore = &task.Restore{}
	}
	if err := r.checkTargets(ctx); err != nil {
		return err
	}
	work := &restoration{Runner: r, repo: repo, directory: filepath.Join(r.Task.WorkDir, "data")}
	work.pin = r.pinAll(ctx, repo)
	defer work.pin.release(ctx)
	request, err := r.request(ctx)
	if work.server = request.Server; err == nil {
		work.plan, err = planRestore(ctx, repo, request)
	}
	if err == nil {
		err = work.preferMounted(ctx, request)
	}
	if err != nil {
		r.reportVersion(err)
		return fmt.Errorf("cannot restore from %s: %w", repo, err)
	}
	server, err := work.buildFromAnyBase(ctx, request)
	if err != nil {
		return explainFullVolume(err)
	}
	defer server.Kill()
	return use(work, ctx, server)
}

func (w *restoration) warn(warning string) {
	w.Log.Info("The restore has a warning", "warning", warning)
	w.warnings = append(w.warnings, warning)
}

var fullVolume = regexp.MustCompile(`(?i)no space left on device|the table '.*' is full|disk (is )?full|no more space left|` +
	`temporary file write failure|got error (28|168)\b`)

// volumeIsFull compares the text of the error, because mysqld reports it that way.
func volumeIsFull(err error) bool {
	return fullVolume.MatchString(err.Error())
}

// explainFullVolume adds the remedy if the data does not fit.
func explainFullVolume(err error) error {
	if err == nil || !volumeIsFull(err) {
		return err
	}
	return task.Permanent(fmt.Errorf("the restored data does not fit on the Job's volume; increase spec.storage.size: %w", err))
}

func (r Runner) request(ctx context.Context) (request plan.Request, err error) {
	target := r.Task.Restore
	request = plan.Request{
		Timeline: r.Task.Timeline.ID, Current: target.Current, SnapshotID: target.SnapshotID,
		Time: target.Time, GTID: target.GTID, BeforeGTID: target.BeforeGTID, Suspect: r.Task.Suspect,
		OwnSeries: r.Task.Kind == task.KindTables, // only rows leave its copy, so any image will do
	}
	if target.GTIDSet != nil {
		set, err := gtid.Parse(*target.GTIDSet)
		if err != nil {
			return request, task.Permanent(err)
		}
		request.Set = &set
	}
	request.Server, err = r.Programs.Version(ctx)
	return request, err
}

func planRestore(ctx context.Context, repo *repository.Repository, request plan.Request) (plan.Restore, error) {
	timelines, err := repo.Timelines(ctx)
	if err != nil {
		return plan.Restore{}, err
	}
	return plan.ForRestore(planStore(ctx, repo), timelines, request)
}
