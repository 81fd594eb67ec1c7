// SPDX-License-Identifier: Apache-2.0

package naming

// LabelBackupID is set on the VolumeSnapshots of backups. Its value is status.snapshotID of the MySQLBackup. The
// operator restores and deletes only VolumeSnapshots that have it.
const LabelBackupID = Group + "/backup-id"

// AnnotationVolumeSnapshots tells a backup pod the state of the VolumeSnapshots in its namespace.
const AnnotationVolumeSnapshots = Group + "/volume-snapshots"
