// SPDX-License-Identifier: Apache-2.0

// Package storageversion looks after the versions in which the API server has stored our objects. They outlive the definition
// that was in force when they were written: what was stored once in a version must be readable in it until it is written again.
//
//	stored in a version that this operator does not know   a newer one has written it: refuse to start
//	stored in one that is no longer the storage version    write every object once, then forget the old version
//
// docs/reference/api-versions.md tells people the same, and the way back to an older operator.
package storageversion
