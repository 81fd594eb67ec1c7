// SPDX-License-Identifier: Apache-2.0

// Package revision identifies the part of a cluster's spec that is applied to the instances by a rollout.
//
// A revision depends only on what the user wrote. The operator's image and defaults are not part of it, so an operator
// upgrade changes no revision.
package revision
