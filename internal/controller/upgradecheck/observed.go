// SPDX-License-Identifier: Apache-2.0

package upgradecheck

import (
	"cmp"
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rehearsal"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/taskpod"
)

// observed returns the status for the state of the Job.
func observed(s mysqlv1.RehearsalStatus, o taskpod.Observation, now time.Time) *mysqlv1.RehearsalStatus {
	switch {
	case o.Status.Rehearsal != nil:
		return rehearsal.Completed(s, report(*o.Status.Rehearsal), now)
	case o.Finished:
		return rehearsal.Failed(s, cmp.Or(o.Status.Error, "the result of the Job is lost"), now)
	case o.Waiting != "":
		s.Message = "waiting: " + o.Waiting
	case o.Status.Stage != "" && o.Status.Stage != task.StageStarting: // no container answers between two steps
		s.Message = cmp.Or(map[string]string{
			task.StageMeasuring: "running the statements on MySQL " + s.FromVersion,
			task.StageUpgrading: "upgrading the copy to MySQL " + s.ToVersion,
			task.StageComparing: "running the statements on MySQL " + s.ToVersion,
		}[o.Status.Stage], "restoring the copy")
	}
	return &s
}

func report(r task.RehearsalResult) mysqlv1.RehearsalReport {
	out := mysqlv1.RehearsalReport{
		UpgradeSeconds: r.UpgradeSeconds, Coverage: mysqlv1.RehearsalCoverage(r.Coverage), FindingCount: r.FindingCount, Fingerprint: r.Fingerprint,
	}
	for _, f := range r.Findings {
		out.Findings = append(out.Findings, mysqlv1.RehearsalFinding(f))
	}
	return out
}
