// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"cmp"
	"fmt"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// FormatVersion is the version of the stored format. Every record carries it, and a reader refuses a higher one.
const FormatVersion = 2

// ExternalTimeline holds the dumps of an external server.
const ExternalTimeline = "external"

// Timeline is one history of a cluster. Each creation and each restore starts a new one.
type Timeline struct {
	Format int `json:"format"`
	// ID is the cluster UID of the data.
	ID      string    `json:"id"`
	Created time.Time `json:"created"`
	// Parent is the timeline that the data was restored from, and Fork the GTID set that was restored.
	Parent string   `json:"parent,omitempty"`
	Fork   gtid.Set `json:"fork,omitzero"`
	// Replaces is the timeline that an in-place restore ended. Parent does not prove that: its cluster may still run.
	Replaces string `json:"replaces,omitempty"`
}

// Method is how a backup is stored.
type Method string

const (
	// Physical backups are a tar archive of a data directory after a clean shutdown.
	Physical Method = "physical"
	// Logical backups are SQL in the layout of mysqldump.
	Logical Method = "logical"
	// Incremental backups are a binlog file with the transactions that follow the parent backup.
	Incremental Method = "incremental"
)

// Manifest describes a backup. It is written last and is the only proof that the backup exists.
type Manifest struct {
	Format   int    `json:"format"`
	ID       string `json:"id"`
	Timeline string `json:"timeline"`
	Method   Method `json:"method"`
	// Parent is the backup that an incremental backup continues.
	Parent string `json:"parent,omitempty"`
	// Name is the MySQLBackup, and Schedule the MySQLBackupSchedule, that asked for the backup.
	Name     string `json:"name,omitempty"`
	Schedule string `json:"schedule,omitempty"`
	// Writer is the ID of the Writer. Release 0.3.0 did not record it.
	Writer string `json:"writer,omitempty"`
	// Donor is the instance that a full backup was taken from. Releases before 0.6.0 did not record it.
	Donor string `json:"donor,omitempty"`
	// Suspect lists earlier backups whose donors were found to differ from the primary.
	Suspect []string `json:"suspect,omitempty"`
	// Time is a moment by which every transaction in GTIDSet had been committed.
	Time time.Time `json:"time"`
	// Expires is the end of the retention period. It is zero for a backup that is retained by count.
	Expires time.Time `json:"expires,omitzero"`
	// Epoch is that of the open primary which confirmed that GTIDSet is committed.
	Epoch        int64    `json:"epoch,omitempty"`
	GTIDSet      gtid.Set `json:"gtidSet"`
	MySQLVersion string   `json:"mysqlVersion"`
	// Settings are server variables that the restored server must share with the source.
	Settings map[string]string `json:"settings,omitempty"`
	// Variables are the other variables of the source that affect stored data, and Extensions what was installed on it.
	// Release 0.3.0 recorded neither, and the dump of an external server has neither.
	Variables  map[string]string `json:"variables,omitempty"`
	Extensions []Extension       `json:"extensions,omitempty"`
	// Database and Owner are the application's database and account.
	Database string `json:"database,omitempty"`
	Owner    string `json:"owner,omitempty"`
	// Recipient is the age public key that the parts are encrypted to. It is empty if they are not encrypted.
	Recipient string `json:"recipient,omitempty"`
	// DataSize is the length of the stream before compression.
	DataSize int64 `json:"dataSize"`
	// ExactRows is true for a dump whose rows the Job has written itself, each in the time zone of its generated values.
	ExactRows bool `json:"exactRows,omitempty"`
	// PreparedSize is the length of the statements at the end of a dump that prepare XA transactions.
	PreparedSize int64 `json:"preparedSize,omitempty"`
	// Parts, decrypted, decompressed and concatenated in order, are the stream. A large backup has Pages instead.
	Parts []Part `json:"parts"`
	Pages []Page `json:"pages,omitempty"`
	// VolumeSnapshot is set for the method Snapshot.
	VolumeSnapshot *VolumeSnapshot `json:"volumeSnapshot,omitempty"`
	// Warnings name what the backup does not contain.
	Warnings []string `json:"warnings,omitempty"`
	// InexactTables are the quoted tables with a column that a dump does not hold exactly, and MissingXIDs the prepared
	// XA transactions that it lacks. Release 0.5.0 recorded both only in Warnings.
	InexactTables []string `json:"inexactTables,omitempty"`
	MissingXIDs   []string `json:"missingXIDs,omitempty"`
}

// Full reports whether the backup can be restored without another one.
func (m Manifest) Full() bool { return m.Method != Incremental }

// Compare orders backups from the oldest to the newest. Times are whole seconds, so the content decides a tie. With
// equal content, a full backup precedes an incremental one, which may build on it.
func (m Manifest) Compare(other Manifest) int {
	return cmp.Or(m.Time.Compare(other.Time), cmp.Compare(m.Epoch, other.Epoch),
		cmp.Compare(m.GTIDSet.Count(), other.GTIDSet.Count()), cmp.Compare(m.Parent, other.Parent))
}

// Size returns the number of stored bytes.
func (m Manifest) Size() int64 {
	var size int64
	for _, part := range m.Parts {
		size += part.Size
	}
	for _, page := range m.Pages {
		size += page.Bytes
	}
	return size
}

// ExtensionKind is the statement that installs an extension.
type ExtensionKind string

// The kinds of extensions.
const (
	Component         ExtensionKind = "component"
	Plugin            ExtensionKind = "plugin"
	Function          ExtensionKind = "function"
	AggregateFunction ExtensionKind = "aggregate"
)

// Extension is a component, a plugin or a loadable function.
type Extension struct {
	Kind ExtensionKind `json:"kind"`
	// Name is the URN of a component.
	Name string `json:"name"`
	// Library is the file of a plugin or a function, and Returns the type of a function.
	Library string `json:"library,omitempty"`
	Returns string `json:"returns,omitempty"`
}

// Part is one object of a backup.
type Part struct {
	// Key is relative to the timeline's directory.
	Key string `json:"key"`
	// Size and SHA256 describe the object as stored.
	Size   int64  `json:"size"`
	SHA256 string `json:"sha256"`
}

// Page is an object that lists consecutive parts. A page without a key stands for the parts in a large manifest of
// format 1, which are too many to keep in memory.
type Page struct {
	Part

	// Parts is the number of parts in the page, and Bytes the sum of their sizes.
	Parts int   `json:"parts"`
	Bytes int64 `json:"bytes"`
}

// Run is an unbroken sequence of archive segments that one archiver process read from one primary.
type Run struct {
	Format  int       `json:"format"`
	Epoch   int64     `json:"epoch"`
	Created time.Time `json:"created"`
	Primary string    `json:"primary"`
	// Writer is the ID of the Writer. Release 0.3.0 did not record it.
	Writer string `json:"writer,omitempty"`
	// PrimarySet is gtid_executed of the open primary when the run began. Transactions of earlier epochs outside this
	// set were discarded by a failover and are never restored.
	PrimarySet gtid.Set `json:"primarySet"`
	// Start is the set that the first segment continues from.
	Start gtid.Set `json:"start"`
	// MySQLVersion is the primary's. A change begins a new run. Releases before 0.6.0 did not record it.
	MySQLVersion string `json:"mysqlVersion,omitempty"`
	// Variables are the primary's variables that affect stored data. A change of one begins a new run.
	Variables map[string]string `json:"variables,omitempty"`
}

// ID returns the name of the run. Names sort by epoch, then by time.
func (r Run) ID() string { return fmt.Sprintf("%010d-%d", r.Epoch, r.Created.UnixMicro()) }

// Segment is an archived binlog file, as far as its key describes it.
type Segment struct {
	// Key is relative to the timeline's directory.
	Key string
	// Sequence numbers the segments of a run from 1, without holes.
	Sequence int64
	// Through is zero, unless the segment was merged from those with the numbers Sequence to Through.
	Through int64
	// Last is the latest commit time in the segment.
	Last time.Time
	Size int64
}

// End returns the last sequence number that the segment covers.
func (s Segment) End() int64 { return max(s.Sequence, s.Through) }

// Merged reports whether compaction wrote the segment.
func (s Segment) Merged() bool { return s.Through != 0 }

// Follows reports whether no segment is missing between an earlier one and this one.
func (s Segment) Follows(earlier Segment) bool { return s.Sequence <= earlier.End()+1 }

// SegmentHeader is stored at the start of a segment.
type SegmentHeader struct {
	Format int `json:"format"`
	// Before is the run's Start together with the transactions of its earlier segments.
	Before gtid.Set `json:"before"`
	// GTIDs are the transactions in the segment.
	GTIDs gtid.Set `json:"gtids"`
	// First and Last are the earliest and the latest commit time in the segment.
	First time.Time `json:"first"`
	Last  time.Time `json:"last"`
}

// After returns the set that the next segment continues from.
func (h SegmentHeader) After() gtid.Set { return h.Before.Union(h.GTIDs) }

// Transaction identifies one transaction of a binlog.
type Transaction struct {
	// GTID is written as UUID:NUMBER or UUID:TAG:NUMBER.
	GTID string
	// Committed is the original commit timestamp.
	Committed time.Time
}

// ArchivedRun is a run and the segments of it that are stored, in order.
type ArchivedRun struct {
	Run
	Segments []Segment
	// Begin is the set before the first stored segment and End the set after the last. Both are Start if there is no
	// segment.
	Begin, End gtid.Set
	// AfterHole is the set before the segment that follows the last missing one. It is nil if none is missing, or if
	// that segment cannot be read.
	AfterHole *gtid.Set
	// Unreadable is why segments at the end of the run were left out. It is nil if there are none.
	Unreadable error
}

// Checkpoint records that the archive was complete at a time. Without it, nothing shows that a cluster was idle after
// its last archived transaction.
type Checkpoint struct {
	Format int       `json:"format"`
	Time   time.Time `json:"time"`
	// GTIDSet is what the open primary of Epoch had committed after Time.
	GTIDSet gtid.Set `json:"gtidSet"`
	Epoch   int64    `json:"epoch"`
}

// History is everything that is stored for one timeline. Backups are sorted by time and runs by ID.
type History struct {
	Timeline Timeline
	Backups  []Manifest
	Runs     []ArchivedRun
	// Checkpoint is zero if none is stored.
	Checkpoint Checkpoint
	// Damaged is the error of a corrupt manifest, which is left out of Backups. It is nil if there is none.
	Damaged error
	// Incomplete has the IDs of the backups of which a part is missing or has the wrong size.
	Incomplete map[string]bool
}

// Range is the span of time that can be restored. It is zero if there is no full backup.
type Range struct {
	From time.Time `json:"from,omitzero"`
	To   time.Time `json:"to,omitzero"`
	// Gap is true if the archive cannot be reached from any full backup.
	Gap bool `json:"gap,omitempty"`
}
