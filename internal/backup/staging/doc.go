// SPDX-License-Identifier: Apache-2.0

// Package staging hands a data directory from a restore Job to an instance, within the instance's volume.
//
// Each Job works in a subdirectory of its own, and renames its result once that is complete and durable. The instance
// takes it only on the operator's order. Nothing is deleted under a name that another process could rename, so the pod
// of an earlier attempt can make a restore fail, but cannot make its result incomplete.
package staging
