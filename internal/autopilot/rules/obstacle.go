// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"fmt"
	"time"
)

// obstacle returns why a permitted change cannot start now, or "". The text has no figure that changes by itself,
// because it is stored in a recommendation.
func (v *view) obstacle(a *Action) string {
	switch {
	case v.Busy != "":
		return v.Busy
	case v.Cloning && a.Job != CPU:
		return "a backup or a clone is running"
	case v.Pods.Pending != "":
		return "an instance has not received the previous change"
	case v.now.Sub(v.PrimarySince) < v.windows(primaryWindows):
		return fmt.Sprintf("the primary changed less than %s ago", v.windows(primaryWindows))
	}
	return v.jobObstacle(a)
}

func (v *view) jobObstacle(a *Action) string {
	switch {
	case v.coolingDown(a.Job) && !v.state.Last[a.Job].Reason.IsReduction(): // undoing a reduction never waits
		return "the job's cooldown lasts until " + v.state.CooldownUntil[a.Job].UTC().Format(time.RFC3339)
	case a.Job == Memory:
		return poolObstacle(v)
	case a.Reason == RedoLogFull && !canGrowRedoLog(v, a):
		return "the running redo log is already that large, or a volume has no room"
	}
	return ""
}

// whyWaiting explains a permitted change that has not started. It returns "" if nothing is in the way.
func (v *view) whyWaiting(a *Action) string {
	if running := v.state.Action; running != nil {
		return fmt.Sprintf("the job %s is making a change", running.Job)
	}
	return v.obstacle(a)
}
