// SPDX-License-Identifier: Apache-2.0

package scaling

import "github.com/keelson-dev/mysql-operator/internal/cluster/planner"

// whyUnusable returns why an instance gets a new volume without a request, or "". The usual conditions of a
// replacement apply too: the primary accepts writes with enough replicas, and has all of the instance's transactions
// unless a restore has replaced them.
func (v View) whyUnusable(i planner.Instance) string {
	volume := v.Volumes[i.Name]
	switch _, reachable := live(i); {
	case !reachable || i.FenceWanted || volume.Unconfirmed || volume.Retained || v.listed(i.Name):
		return ""
	case volume.Superseded:
		return "whose data a restore has replaced"
	case volume.UpgradeFailed && v.whyIrreplaceable(i) == "":
		return "whose data cannot be upgraded"
	}
	return ""
}

// needsReclone reports whether an instance needs a new volume whatever spec.storage says.
func (v View) needsReclone(i planner.Instance) bool {
	return v.Volumes[i.Name].Reclone || v.whyUnusable(i) != ""
}

// isDisposable reports whether the user has chosen to discard an instance's data, by a request or by a restore.
func (v View) isDisposable(i planner.Instance) bool {
	return v.Volumes[i.Name].Reclone || v.Volumes[i.Name].Superseded && v.whyUnusable(i) != ""
}
