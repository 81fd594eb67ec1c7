// SPDX-License-Identifier: Apache-2.0

package rollout

import "time"

// requestFlushTime is how long a requested restart may wait for the flush. The request must not expire meanwhile.
const requestFlushTime = RequestLifetime - 2*time.Minute

// FlushesFirst reports whether a step deletes the pod of an instance that should write its dirty pages beforehand.
func FlushesFirst(v View, step Step) bool {
	i := v.instance(step.Instance)
	planned := step.Action == ActionUpdate || step.Action == ActionRestart && v.Request.Age < requestFlushTime
	return planned && i.MySQLRunning && !i.CrashLooping && !i.PVCTerminating
}

// WhileFlushing returns what replaces such a step for as long as the flush makes progress.
func WhileFlushing(v View, step Step) Step {
	p := v.Update.Progress.at(WaitPod, "flushing the dirty pages of "+step.Instance+" and restarting it")
	p = v.extend(p, v.Update.Strategy.Timeout)
	if step.Action != ActionUpdate || p.Equal(v.Update.Progress) {
		return Step{}
	}
	return Step{Action: ActionStore, Progress: &p}
}
