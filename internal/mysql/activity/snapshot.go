// SPDX-License-Identifier: Apache-2.0

package activity

import "time"

// Snapshot is the state of the sessions of one instance.
type Snapshot struct {
	// Full is true if mysqld had no connection left even for an administrator. Nothing else is known then.
	Full bool `json:"full,omitempty"`
	// Connections includes those of the operator, which count towards MaxConnections too.
	Connections    int `json:"connections"`
	MaxConnections int `json:"maxConnections"`
	// UserLimits has the connection limit of each user, or 0. Of several accounts with one name, the highest counts.
	UserLimits map[string]int `json:"userLimits"`
	// Sessions are those of clients, the longest first.
	Sessions []Session `json:"sessions"`
	// Queues has the longest queue first.
	Queues   []Queue   `json:"queues"`
	Deadlock *Deadlock `json:"deadlock,omitempty"`
	// Error says which parts could not be read.
	Error string `json:"error,omitempty"`
}

// Queue is the sessions that wait for one session, directly or through others.
type Queue struct {
	Root    Session `json:"root"`
	Waiting int     `json:"waiting"`
	// Seconds is the age of the oldest waiting statement.
	Seconds int64 `json:"seconds"`
}

// Deadlock is the last one that InnoDB has resolved since mysqld started.
type Deadlock struct {
	Time         time.Time    `json:"time"`
	Transactions []Deadlocked `json:"transactions,omitempty"`
}

// Deadlocked is one transaction of a deadlock. It has no literals and no record data.
type Deadlocked struct {
	Session    string `json:"session"`
	Statement  string `json:"statement"`
	WaitedFor  string `json:"waitedFor"`
	RolledBack bool   `json:"rolledBack,omitempty"`
}

// Period is one stored summary of an instance.
type Period struct {
	Start   time.Time `json:"start"`
	End     time.Time `json:"end"`
	Primary bool      `json:"primary,omitempty"`
	// Rate is in statements per second.
	Rate float64 `json:"rate"`
	Load Load    `json:"load"`
}

// Load is the statement time per second, by wait class.
type Load [ClassUnknown + 1]float64

// The wait classes. Their order is part of the format.
const (
	ClassCPU = iota
	ClassIO
	ClassLock
	ClassOther
	ClassUnknown
)

// Total returns the sum of all classes.
func (l Load) Total() (sum float64) {
	for _, part := range l {
		sum += part
	}
	return sum
}
