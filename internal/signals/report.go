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
	Off    bool
	Window time.Duration
	Guard  Guard
}

// Guard configures the query guard.
type Guard struct {
	// Enforce allows the guard to kill. Otherwise it only reports Offenders.
	Enforce bool
	// Users lists the MySQL user names that the guard may act on. If it is empty, the guard reports the sessions of all
	// application users and kills none.
	Users []string
	// MaxQueryTime and MaxIdleInTransaction are the limits. Zero disables a rule.
	MaxQueryTime, MaxIdleInTransaction time.Duration
}

// Report is what one instance has measured and found.
type Report struct {
	// Instance is the name of the pod.
	Instance string
	// Samples covers the last 15 windows, and Summaries the last 300 with one entry for each. Both are oldest first and
	// can have gaps.
	Samples, Summaries []Sample

	// Learned is true once the instance has been observed for six windows. History is the time since it was first
	// observed, up to seven days.
	Learned bool
	History time.Duration
	// Anomalies lists the statements that are abnormally slow, worst first.
	Anomalies []Anomaly
	// Costly lists the statements that examine many rows for each row that they return, worst first.
	Costly []CostlyQuery
	// Schema is nil until the schema has been inspected.
	Schema *Schema

	// Offenders lists the rules that sessions broke recently without being killed.
	Offenders []Offender
	// Kills lists the kills whose outcome is known and that the operator has not acknowledged.
	Kills []Kill
	// GuardStopped is true while the guard has used up its kills.
	GuardStopped bool
}

// Query identifies a normalized statement.
type Query struct {
	Schema, Digest string
	// Text contains no literals, and may be truncated.
	Text string
}

// Anomaly is a statement that is much slower than it used to be.
type Anomaly struct {
	Query

	// Baseline is the learned latency, and Latency the recent mean.
	Baseline, Latency time.Duration
	// ExcessLoad is the load that the difference adds.
	ExcessLoad float64
}

// CostlyQuery is a statement that probably lacks an index.
type CostlyQuery struct {
	Query

	// RowsExamined is the number of rows examined for each row returned or changed.
	RowsExamined int64
	Load         float64
}

// Schema is the result of inspecting the tables.
type Schema struct {
	// Redundant lists indexes that another index makes unnecessary.
	Redundant []Index
	// Unused lists non-unique indexes that this instance has not read in 30 days of uptime.
	Unused []Index
	// AutoIncrements lists the columns that have used more than 60% of their range.
	AutoIncrements []AutoIncrement
}

// Index names an index.
type Index struct {
	Schema, Table, Name string
	// CoveredBy is the index that makes this one redundant.
	CoveredBy string
}

// AutoIncrement is an AUTO_INCREMENT column that is running out of values.
type AutoIncrement struct {
	Schema, Table, Column string
	// Type is the column's type, such as "int unsigned".
	Type string
	// Percent is the share of the range that is used.
	Percent int64
}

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
	Rule Rule
	User string
	// Connection is the session's processlist ID.
	Connection int64
	// Age is how long the query had run, or the transaction had been idle.
	Age time.Duration
	// Text is the normalized statement of a LongQuery, if it is known.
	Text string
}

// Kill is a query that the guard canceled, or a connection that it closed.
type Kill struct {
	Offender

	// Time is when it happened, by the instance's clock. No two kills of an instance have the same time.
	Time time.Time
	// Gone is true if the statement or transaction ended within one window.
	Gone bool
}
