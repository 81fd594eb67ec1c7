// SPDX-License-Identifier: Apache-2.0

// Package upgradeable tells the Operator Lifecycle Manager (OLM) whether the operator may be upgraded now.
//
// An upgrade stops no database, but the operator is unavailable briefly, or for longer if the new release fails to
// start. The condition is therefore False while a cluster depends on the operator. It becomes True when the last such
// operation finishes, or after maxBlock, because the upgrade may be the fix for the blocking cluster. It then stays
// True for at least minUpgradeable.
//
// The condition is the only state, so a new leader continues where the previous one stopped.
package upgradeable
