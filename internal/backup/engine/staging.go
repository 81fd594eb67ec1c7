// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"errors"
	"fmt"

	"github.com/keelson-dev/mysql-operator/internal/backup/staging"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/tempserver"
)

var errStagedSnapshot = errors.New("the backup is a VolumeSnapshot")

// inStaging runs a restore on the volume of an instance, and asks for a temporary volume if that cannot work.
func (r Runner) inStaging(work func(Runner) error) error {
	unsuitable := func(reason string) { r.Report.Update(func(s *task.Status) { s.NeedsTemporaryVolume = reason }) }
	attempt, err := staging.Begin(r.Task.WorkDir)
	if err != nil {
		unsuitable(err.Error())
		return err
	}
	r.Task.WorkDir = attempt
	err = work(r)
	if failure := staging.End(attempt); failure != nil {
		r.Log.Error(failure, "Failed to delete the staged data")
	}
	if errors.Is(err, errStagedSnapshot) {
		unsuitable(errStagedSnapshot.Error())
	} else if err != nil && volumeIsFull(err) {
		unsuitable("the instance's volume is too small for the work of the restore")
	}
	return err
}

// publish shuts the server down, and offers its data directory to the instance.
func (w *restoration) publish(ctx context.Context, server *tempserver.Server) error {
	w.begin(task.StageFlushing, 0)
	if err := server.Stop(ctx); err != nil {
		return err
	}
	if err := removeMatching(w.directory, "auto.cnf", "relay.*", "replay.*"); err != nil {
		return fmt.Errorf("delete the files of the temporary mysqld: %w", err)
	}
	return staging.Publish(w.directory)
}
