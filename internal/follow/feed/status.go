// SPDX-License-Identifier: Apache-2.0

package feed

import (
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// State says what the feed does for the follower that connected last.
type State string

// The states without a problem.
const (
	// NoFollower means that no follower is connected. The feed then does not connect to the source.
	NoFollower State = "NoFollower"
	// Connecting means that the feed has not yet found the follower's position in the source's binlogs.
	Connecting State = "Connecting"
	// Streaming means that the feed sends transactions, or waits for the source to commit more.
	Streaming State = "Streaming"
	// Paused means that the feed sends no more transactions until PauseAt or Resume is called.
	Paused State = "Paused"
)

// The states of a Problem. The feed sends only heartbeats, and keeps retrying.
const (
	// SourceUnreachable means that the connection to the source has failed.
	SourceUnreachable State = "SourceUnreachable"
	// AccessDenied means that the source refuses the account, or that the account lacks a privilege.
	AccessDenied State = "AccessDenied"
	// SourceUnsupported means that the source is MariaDB or too old, or lacks binlogs or the expected GTIDs.
	SourceUnsupported State = "SourceUnsupported"
	// SourceChanged means that the source has another server_uuid, or other binlogs than the checkpoints describe.
	SourceChanged State = "SourceChanged"
	// BinlogsPurged means that the follower lacks transactions that the source's binlogs no longer have.
	BinlogsPurged State = "BinlogsPurged"
	// BinlogsUnreadable means that the source's binlogs are damaged, or that the start position is wrong.
	BinlogsUnreadable State = "BinlogsUnreadable"
	// Diverged means that the follower has transactions that the source lacks and that are not local.
	Diverged State = "Diverged"
)

// Problem is a reason why the feed cannot send.
type Problem struct { //nolint:errname // also a part of the status
	State         State
	Cause, Remedy string
}

func (p Problem) Error() string { return p.Cause + "; " + p.Remedy }

// Observation is what the source reported at one time.
type Observation struct {
	// At is zero if the source has not been read.
	At       time.Time
	Position binlog.Position
	Executed gtid.Set
}

// Status describes the feed at one moment.
type Status struct {
	State State
	// Source is read every second while the feed is connected to it.
	Source Observation
	// Sent is what the follower had when it connected, and the complete transactions written to its connection since.
	// Only the follower knows which of them have arrived.
	Sent gtid.Set
	// Read is a position of the source before which every transaction is in Sent.
	Read binlog.Position
	// Checkpoints are in ascending order: the first of each binlog file, and some recent ones. See Numbering.
	Checkpoints []Checkpoint
	// LastError stays after the problem has passed. It is current if it has the same State as the status.
	LastError   Problem
	LastErrorAt time.Time
}
