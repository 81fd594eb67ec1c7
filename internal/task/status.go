// SPDX-License-Identifier: Apache-2.0

package task

import (
	"encoding/json"
	"errors"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/kube/finding"
)

// Stages of a task.
const (
	StageStarting    = "Starting"
	StageCloning     = "Cloning"
	StageChecking    = "Checking"
	StageUploading   = "Uploading"
	StageDownloading = "Downloading"
	StageReplaying   = "Replaying"
	StageFlushing    = "Flushing"
	StagePruning     = "Pruning"
	// StageServing means that a restore is verified and an instance can take it.
	StageServing = "Serving"
)

// Status is what a pod reports.
type Status struct {
	Progress

	// Error is why the task failed. Permanent is true if a retry cannot help.
	Error     string `json:"error,omitempty"`
	Permanent bool   `json:"permanent,omitempty"`

	// Donor is the instance whose volume a backup needs a snapshot of.
	Donor string `json:"donor,omitempty"`
	// NeedsSnapshot is set together with Error.
	NeedsSnapshot *SnapshotRequest `json:"needsSnapshot,omitempty"`
	// NeedsVersion is set together with Error if the target must be restored on that version of MySQL.
	NeedsVersion string `json:"needsVersion,omitempty"`
	// NeedsTemporaryVolume is why a restore has failed on the volume of an instance, and may succeed on another.
	NeedsTemporaryVolume string `json:"needsTemporaryVolume,omitempty"`

	Backup  *BackupResult   `json:"backup,omitempty"`
	Restore *RestoreResult  `json:"restore,omitempty"`
	Archive *ArchiveStatus  `json:"archive,omitempty"`
	Import  *ImportFindings `json:"import,omitempty"`
	Tables  *TablesResult   `json:"tables,omitempty"`
	Indexes *IndexesResult  `json:"indexes,omitempty"`
	// Rehearsal is set shortly before the pod exits. Only the running pod reports all that it lists.
	Rehearsal *RehearsalResult `json:"rehearsal,omitempty"`
	// Range is the recoverable range of the first store, as a backup or the archiver last saw it.
	Range *plan.Range `json:"range,omitempty"`
	// Inventory is reported by the archiver and by KindInspect.
	Inventory *plan.Inventory `json:"inventory,omitempty"`
	// Volume is reported by the archiver and by KindInspect if the store is on a volume.
	Volume *Volume `json:"volume,omitempty"`
	// Retrying is set while a request to a store is being retried.
	Retrying *StoreFailure `json:"retrying,omitempty"`
}

// Progress is the state of the current stage.
type Progress struct {
	Stage string `json:"stage,omitempty"`
	Bytes int64  `json:"bytes,omitempty"`
	// Total and SecondsLeft are zero if they are unknown.
	Total       int64 `json:"total,omitempty"`
	SecondsLeft int64 `json:"secondsLeft,omitempty"`
}

// BackupResult describes a completed backup, what retention deleted before a failed one, or the outcome of KindDelete.
type BackupResult struct {
	ID      string `json:"id"`
	GTIDSet string `json:"gtidSet,omitempty"`
	Donor   string `json:"donor,omitempty"`
	// MySQLVersion is that of the manifest.
	MySQLVersion string `json:"mysqlVersion,omitempty"`
	// VolumeSnapshot is the name of the snapshot that the manifest names.
	VolumeSnapshot string `json:"volumeSnapshot,omitempty"`
	// Size is the number of stored bytes of one copy.
	Size     int64    `json:"size,omitempty"`
	Copies   int      `json:"copies,omitempty"`
	Warnings []string `json:"warnings,omitempty"`
	// Deleted lists the IDs of the backups that were deleted from the first store.
	Deleted []string `json:"deleted,omitempty"`
	// Yielded lists those of them that had not expired, and were deleted because the store was full.
	Yielded []string `json:"yielded,omitempty"`
}

// RestoreResult describes verified data.
type RestoreResult struct {
	Timeline   string `json:"timeline"`
	SnapshotID string `json:"snapshotID"`
	GTIDSet    string `json:"gtidSet"`
	Database   string `json:"database,omitempty"`
	Owner      string `json:"owner,omitempty"`
	DataBytes  int64  `json:"dataBytes"`
	// Tables is the number of tables that a drill checked.
	Tables int `json:"tables,omitempty"`
	// Warning names the backups that could not be used, and what may make the cluster answer differently than the source.
	Warning string `json:"warning,omitempty"`
	// Finding names the tables whose rows may differ from the source's. They must not be used until it is accepted.
	Finding finding.Finding `json:"finding,omitzero"`

	Timing RestoreTiming `json:"timing,omitzero"`
}

// RestoreTiming is how long it took to restore a full backup of a stored size, and to replay transactions on it.
type RestoreTiming struct {
	Method       plan.Method   `json:"method"`
	BackupBytes  int64         `json:"backupBytes"`
	Backup       time.Duration `json:"backup"`
	Transactions int64         `json:"transactions"`
	Replay       time.Duration `json:"replay"`
}

// ArchiveStatus is the state of the archiver.
type ArchiveStatus struct {
	Timeline string `json:"timeline"`
	// Primary is the instance that is being read. It is empty while the archiver is not connected.
	Primary string `json:"primary,omitempty"`
	// GTIDSet is the set that the archive ends with.
	GTIDSet string `json:"gtidSet"`
	// LagSeconds is the time since the archive last held everything that the primary had committed.
	LagSeconds float64 `json:"lagSeconds"`
	// Error is the most recent error, until an attempt succeeds.
	Error string `json:"error,omitempty"`
	// Full is true if Error means that the store has no room.
	Full bool `json:"full,omitempty"`
	// StoreCause is StoreFailure.Cause if Error is an error of the store.
	StoreCause string `json:"storeCause,omitempty"`
	// InventoryAgeSeconds is the time since the list of backups in Status.Inventory and Status.Range was last confirmed.
	// It is not a time of day, because the operator has another clock.
	InventoryAgeSeconds float64 `json:"inventoryAgeSeconds,omitempty"`
}

// maxTerminationMessage is the share of the kubelet's limit of 4096 bytes that a Status may use.
const maxTerminationMessage = 4000

// TerminationMessage encodes a final status, shortening its variable parts until the kubelet will keep all of it.
func (s Status) TerminationMessage() []byte {
	for limit := maxTerminationMessage; ; limit /= 2 {
		text, err := json.Marshal(s.shortened(limit))
		if err != nil || len(text) <= maxTerminationMessage || limit == 0 {
			return text
		}
	}
}

func (s Status) shortened(limit int) Status {
	const bytesPerItem = 40
	s.Error, s.Archive, s.Retrying, s.Import = truncate(s.Error, limit), nil, nil, nil
	s.NeedsTemporaryVolume, s.Rehearsal = truncate(s.NeedsTemporaryVolume, limit), s.Rehearsal.shortened()
	if s.Backup != nil {
		b := *s.Backup
		b.GTIDSet = truncate(b.GTIDSet, limit)
		b.Deleted = b.Deleted[:min(len(b.Deleted), limit/bytesPerItem)]
		b.Yielded = b.Yielded[:min(len(b.Yielded), limit/bytesPerItem)]
		if len(b.Warnings) > 0 {
			b.Warnings = []string{truncate(strings.Join(b.Warnings, "; "), limit)}
		}
		s.Backup = &b
	}
	if r := s.NeedsSnapshot; r != nil {
		s.NeedsSnapshot = &SnapshotRequest{Name: r.Name, Rejection: truncate(r.Rejection, limit)}
	}
	if s.Indexes != nil {
		const bytesPerIndex = 400
		r, n := *s.Indexes, limit/bytesPerIndex
		r.Proven, r.Drops = r.Proven[:min(len(r.Proven), n)], r.Drops[:min(len(r.Drops), n)]
		s.Indexes = &r
	}
	if s.Inventory != nil {
		s.Inventory = new(s.Inventory.Newest(max(1, limit/bytesPerItem)))
	}
	if s.Restore != nil {
		r := *s.Restore
		r.GTIDSet, r.Warning = truncate(r.GTIDSet, limit), truncate(r.Warning, limit)
		r.Finding.Message = truncate(r.Finding.Message, limit)
		s.Restore = &r
	}
	return s
}

func truncate(text string, limit int) string {
	if len(text) <= limit {
		return text
	}
	return strings.ToValidUTF8(text[:limit], "") + "..."
}

// NeedsOtherJob reports whether the operator is to replace a Job with one that has another work volume or image.
func (s Status) NeedsOtherJob(kind Kind) bool {
	return s.NeedsSnapshot != nil || s.NeedsTemporaryVolume != "" || s.NeedsVersion != "" && (kind == KindTables || kind == KindDrill)
}

// ParseStatus reads a termination message or an HTTP response. ok is false for any other text, such as the log lines
// of a container that was killed.
func ParseStatus(text []byte) (s Status, ok bool) {
	err := json.Unmarshal(text, &s)
	return s, err == nil
}

type permanentError struct{ error }

func (e permanentError) Unwrap() error { return e.error }

// Permanent marks an error that a retry cannot fix. It returns nil for nil.
func Permanent(err error) error {
	if err == nil {
		return nil
	}
	return permanentError{err}
}

// IsPermanent reports whether Permanent marked the error.
func IsPermanent(err error) bool {
	_, ok := errors.AsType[permanentError](err)
	return ok
}

// estimate returns the seconds that the rest of a stage takes at the rate so far.
func estimate(p Progress, elapsed time.Duration) int64 {
	starting := p.Bytes <= p.Total/1000 || p.Bytes < p.Total/10 && elapsed < time.Minute // the rate would be that of the start
	if starting || p.Total <= p.Bytes {
		return 0
	}
	return int64(elapsed.Seconds()*float64(p.Total-p.Bytes)/float64(p.Bytes)) + 1
}
