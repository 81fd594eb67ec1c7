// SPDX-License-Identifier: Apache-2.0

// Package volumesnapshot creates, reads and deletes the VolumeSnapshots of backups. The API is optional, so objects are
// unstructured and never cached or watched.
package volumesnapshot
