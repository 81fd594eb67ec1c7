// SPDX-License-Identifier: Apache-2.0

// Package storageversion migrates stored objects to the CRD's storage version. An object stays in the version in which
// it was last written, so that version must remain readable until the object is rewritten.
//
//   - If a stored version is unknown, a newer operator wrote it, and this one refuses to start.
//   - If a stored version is no longer the storage version, every object is rewritten once, and the version is removed
//     from status.storedVersions.
//
// docs/reference/api-versions.md describes this for users, including how to downgrade.
package storageversion
