// SPDX-License-Identifier: Apache-2.0

// Package inspect asks the instances of a cluster what a change of version or settings would break, and turns their
// answers into the checks of a rolling update. Package rollout/upgrade judges the answers.
package inspect
