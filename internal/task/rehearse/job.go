// SPDX-License-Identifier: Apache-2.0

package rehearse

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/engine"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// reportTime is how long the pod offers its result. The operator deletes it as soon as it has read that.
const reportTime = time.Minute

// job is one step of a rehearsal. The steps share the work volume.
type job struct{ engine.Runner }

// Run runs the step of task.KindRehearsal that the task names.
func Run(ctx context.Context, r engine.Runner) error {
	if r.Task.Rehearsal == nil {
		return task.Permanent(errors.New("the task describes no rehearsal"))
	}
	switch j := (job{r}); r.Task.Rehearsal.Step {
	case task.StepRestore:
		return j.restore(ctx)
	case task.StepBaseline:
		return j.baseline(ctx)
	case task.StepUpgrade:
		result, err := j.upgrade(ctx)
		if err == nil {
			r.Report.Update(func(s *task.Status) { s.Rehearsal = result })
			backoff.Sleep(ctx, reportTime)
		}
		return err
	}
	return task.Permanent(fmt.Errorf("unknown step %q of a rehearsal", r.Task.Rehearsal.Step))
}

func (j job) begin(stage string) {
	j.Log.Info("Stage started", "stage", stage)
	j.Report.Begin(stage, 0)
}

func (j job) datadir() string { return filepath.Join(j.Task.WorkDir, "rehearsal") }

func (j job) workloadFile() string { return filepath.Join(j.Task.WorkDir, "rehearsal.json") }

func (j job) save(w workload) error {
	text, err := json.Marshal(w) //nolint:musttag // only the same binary reads it
	if err == nil {
		err = os.WriteFile(j.workloadFile(), text, 0o600)
	}
	if err != nil {
		return fmt.Errorf("save the statements for the next step: %w", err)
	}
	return nil
}

func (j job) load() (w workload, _ error) {
	text, err := os.ReadFile(j.workloadFile())
	if err == nil {
		err = json.Unmarshal(text, &w) //nolint:musttag // only the same binary writes it
	}
	if err != nil {
		return w, fmt.Errorf("read the statements of the previous step: %w", err)
	}
	return w, nil
}
