// SPDX-License-Identifier: Apache-2.0

package convert

import (
	"github.com/keelson-dev/mysql-operator/internal/cluster/operation"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout"
	"github.com/keelson-dev/mysql-operator/internal/cluster/scaling"
)

// ScalingWaits asks the table of operations for package scaling.
func ScalingWaits(running operation.Set) scaling.Waits {
	return scaling.Waits{
		ScaleIn: running.Ask(operation.ScaleIn).Message, Replacement: running.Ask(operation.VolumeReplacement).Message,
		Reclone: running.Ask(operation.Reclone).Message, Hibernation: running.Ask(operation.Hibernation).Message,
		Cutover: running.Has(operation.Cutover),
	}
}

// AddUpdateWaits asks the table of operations for package rollout. The view must have its strategy.
func AddUpdateWaits(v *rollout.View, running operation.Set) {
	u := &v.Update
	if answer := running.Ask(operation.Update); answer.By.StopsInstances() {
		u.Stopped = answer.Message
	} else {
		u.Busy, u.MayRepair = answer.Message, answer.Blocks() && !running.Ask(operation.Repair).Blocks()
	}
	restart := operation.Restart
	if v.Request.Instance == v.Primary && (u.Strategy.Supervised && !u.Strategy.Manual || running.Has(operation.Rollback)) {
		restart = operation.SupervisedRestart
	}
	u.Refusal = running.Ask(restart).Message
}

// UpgradeWait returns why a change of the version may not begin, or "". Its preflight is postponed meanwhile, because
// the preflight takes a backup, and in the mode Manual it is the last step that the operator controls.
func UpgradeWait(running operation.Set) string {
	if !running.Has(operation.PendingUpgrade) {
		return ""
	}
	return running.Ask(operation.Upgrade).Message
}
