// SPDX-License-Identifier: Apache-2.0

package signals

import "time"

// Limits of Settings.Window.
const (
	DefaultWindow = 5 * time.Minute
	MinWindow     = 10 * time.Second
	MaxWindow     = time.Hour
)

// Settings is the part of spec.autopilot that an instance needs. It travels with every request for a Report.
type Settings struct {
	// Off stops sampling, and with it the guard and all findings.
	Off    bool          `json:"off,omitzero"`
	Window time.Duration `json:"window,omitzero"`
	Guard  Guard         `json:"guard,omitzero"`
}

// Guard configures the query guard.
type Guard struct {
	// Enforce allows the guard to kill. Otherwise it only reports Offenders.
	Enforce bool `json:"enforce,omitzero"`
	// Users lists the MySQL user names that the guard may act on. If it is empty, the guard reports the sessions of all
	// application users and kills none.
	Users []string `json:"users,omitempty"`
	// MaxQueryTime and MaxIdleInTransaction are the limits. Zero disables a rule.
	MaxQueryTime         time.Duration `json:"maxQueryTime,omitzero"`
	MaxIdleInTransaction time.Duration `json:"maxIdleInTransaction,omitzero"`
}

// Report is what one instance has measured and found. The JSON names in this file are part of the wire protocol and of
// the file on the volume, so they must not change.
type Report struct {
	// Instance is the name of the pod.
	Instance string `json:"-"`
	// Samples covers the last 15 windows, and Summaries the last 300 with one entry for each. Both are oldest first and
	// can have gaps.
	Samples   []Sample `json:"-"`
	Summaries []Sample `json:"-"`

	// Learned is true once the instance has been observed for six windows. History is the time since it was first
	// observed, up to seven days.
	Learned bool          `json:"learned,omitzero"`
	History time.Duration `json:"history,omitzero"`
	Outlook Outlook       `json:"outlook,omitzero"`
	// Anomalies lists the statements that are abnormally slow, worst first.
	Anomalies []Anomaly `json:"anomalies,omitempty"`
	// Costly lists the statements that examine many rows for each row that they return, worst first.
	Costly []CostlyQuery `json:"costly,omitempty"`
	// Schema is nil until the schema has been inspected.
	Schema *Schema `json:"schema,omitempty"`

	// Offenders lists the rules that sessions broke recently without being killed.
	Offenders []Offender `json:"offenders,omitempty"`
	// Kills lists the kills whose outcome is known and that the operator has not acknowledged.
	Kills []Kill `json:"kills,omitempty"`
	// GuardStopped is true while the guard has used up its kills.
	GuardStopped bool `json:"guardStopped,omitzero"`
}

// Query identifies a normalized statement.
type Query struct {
	Schema string `json:"schema,omitzero"`
	Digest string `json:"digest,omitzero"`
	// Text contains no literals, and may be truncated.
	Text string `json:"text,omitzero"`
}

// Anomaly is a statement that is much slower than it used to be.
type Anomaly struct {
	Query

	// Baseline is the learned latency, and Latency the recent mean.
	Baseline time.Duration `json:"baseline,omitzero"`
	Latency  time.Duration `json:"latency,omitzero"`
	// ExcessLoad is the load that the difference adds.
	ExcessLoad float64 `json:"excessLoad,omitzero"`
}

// CostlyQuery is a statement that probably lacks an index.
type CostlyQuery struct {
	Query

	// RowsExamined is the number of rows examined for each row returned.
	RowsExamined int64   `json:"rowsExamined,omitzero"`
	Load         float64 `json:"load,omitzero"`
}

// Schema is the result of inspecting the tables.
type Schema struct {
	// Redundant lists indexes that another index makes unnecessary.
	Redundant []Index `json:"redundant,omitempty"`
	// KnowsKeys is always true. Without it, the operator of release 0.5.0 would ignore Redundant after a downgrade.
	KnowsKeys bool `json:"knowsKeys,omitzero"`
	// Unused lists non-unique indexes that this instance has not read in 30 days of uptime.
	Unused []Index `json:"unused,omitempty"`
	// AutoIncrements lists the columns that have used more than 60% of their range.
	AutoIncrements []AutoIncrement `json:"autoIncrements,omitempty"`
	// Zoned has the database, table and name of generated columns that depend on the session's time zone.
	Zoned [][]string `json:"zoned,omitempty"`
	// Escaped has the database and name of routines whose comment a binlog changes.
	Escaped [][]string `json:"escaped,omitempty"`
	// Keyless lists the largest tables in which a replica cannot look up a row by a unique key, largest first.
	Keyless []KeylessTable `json:"keyless,omitempty"`
}

// KeylessTable is a table without a primary key or a unique key on NOT NULL columns.
type KeylessTable struct {
	Schema string `json:"schema,omitzero"`
	Table  string `json:"table,omitzero"`
	// Rows is InnoDB's estimate.
	Rows int64 `json:"rows,omitzero"`
}

// Index names an index.
type Index struct {
	Schema string `json:"schema,omitzero"`
	Table  string `json:"table,omitzero"`
	Name   string `json:"name,omitzero"`
	// CoveredBy is the index that makes this one redundant.
	CoveredBy string `json:"coveredBy,omitzero"`
}

// AutoIncrement is an AUTO_INCREMENT column that is running out of values.
type AutoIncrement struct {
	Schema string `json:"schema,omitzero"`
	Table  string `json:"table,omitzero"`
	Column string `json:"column,omitzero"`
	// Type is the column's type, such as "int unsigned".
	Type string `json:"type,omitzero"`
	// Percent is the share of the range that is used.
	Percent int64 `json:"percent,omitzero"`
}

// Bounds of the query guard.
const (
	// MaxChangedRows protects large transactions, whose rollback would hold their locks for even longer.
	MaxChangedRows = 10_000
	// MaxKills is how many kills one instance may make in KillWindows windows.
	MaxKills    = 10
	KillWindows = 12
)

// Rule is a rule of the query guard.
type Rule string

// The rules of the query guard.
const (
	// LongQuery is broken by a SELECT that runs for longer than MaxQueryTime.
	LongQuery Rule = "LongQuery"
	// IdleTransaction is broken by a transaction that is idle for longer than MaxIdleInTransaction and blocks others.
	IdleTransaction Rule = "IdleTransaction"
)

// Offender is a session that broke a rule.
type Offender struct {
	Rule Rule   `json:"rule,omitzero"`
	User string `json:"user,omitzero"`
	// Connection is the session's processlist ID.
	Connection int64 `json:"connection,omitzero"`
	// Age is how long the query had run, or the transaction had been idle.
	Age time.Duration `json:"age,omitzero"`
	// Text is the normalized statement of a LongQuery, if it is known.
	Text string `json:"text,omitzero"`
	// ChangedRows is the number of rows that the session's transaction has changed.
	ChangedRows int64 `json:"changedRows,omitzero"`
}

// Kill is a query that the guard canceled, or a connection that it closed.
type Kill struct {
	Offender

	// Time is when it happened, by the instance's clock. No two kills of an instance have the same time.
	Time time.Time `json:"time,omitzero"`
	// Gone is true if the statement or transaction ended within one window.
	Gone bool `json:"gone,omitzero"`
}
