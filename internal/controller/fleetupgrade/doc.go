// SPDX-License-Identifier: Apache-2.0

// Package fleetupgrade stores the decisions of internal/cluster/rollout/fleet in status.rollout.operatorUpgrade of each
// cluster. The cluster controller makes the rolling update. A new leader continues from those statuses.
package fleetupgrade
