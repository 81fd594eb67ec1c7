// SPDX-License-Identifier: Apache-2.0

package activity

import "time"

// The range of the interval that a report covers.
const (
	MinInterval = time.Second
	MaxInterval = 5 * time.Minute
)

// Report is what the clients of one instance did during an interval.
type Report struct {
	// Seconds is the length of the interval.
	Seconds float64 `json:"seconds"`
	// Total covers all statements. Its time includes those that are still running.
	Total   Work    `json:"total"`
	Queries []Query `json:"queries"`
	// Running are the statements that had run for at least a second at the end of the interval, the longest first.
	Running []Session `json:"running"`
	// LockWaits are those at the end of the interval, the longest first.
	LockWaits []LockWait `json:"lockWaits"`
	// SessionsError says why Running and LockWaits could not be read.
	SessionsError string `json:"sessionsError,omitempty"`
	// Deadlock is nil if there has been none, or if DeadlockError says why it is unknown.
	Deadlock      *Deadlock `json:"deadlock,omitempty"`
	DeadlockError string    `json:"deadlockError,omitempty"`
}

// Work is the sum of some statements.
type Work struct {
	Calls        uint64  `json:"calls"`
	Errors       uint64  `json:"errors"`
	RowsExamined uint64  `json:"rowsExamined"`
	RowsSent     uint64  `json:"rowsSent"`
	Seconds      float64 `json:"seconds"`
	RowsAffected uint64  `json:"rowsAffected"`
	Scans        uint64  `json:"scans"`
}

// Query is the finished statements that differ only in their literals.
type Query struct {
	Work

	Schema string `json:"schema"`
	Digest string `json:"digest"`
	Text   string `json:"text"`
}

// Session is a connection to mysqld.
type Session struct {
	// ID is the connection ID, as KILL takes it. It is 0 for a lock that no session owns.
	ID   uint64 `json:"id"`
	User string `json:"user"`
	Host string `json:"host,omitempty"`
	// Seconds is how long the session has been running its statement, or has been idle.
	Seconds int64 `json:"seconds"`
	// Text is the running statement. It is empty if the session is idle.
	Text string `json:"text"`
	// Blocked is set in Snapshot.Sessions for a session that waits for a lock.
	Blocked bool `json:"blocked,omitempty"`
	// Protected says why the session must not be killed.
	Protected string `json:"protected,omitempty"`
}

// LockWait is a session that waits for a lock, and one that holds it.
type LockWait struct {
	// Lock is "row", or "metadata" and the object.
	Lock     string  `json:"lock"`
	Waiting  Session `json:"waiting"`
	Blocking Session `json:"blocking"`
}
