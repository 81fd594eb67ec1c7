// SPDX-License-Identifier: Apache-2.0

package listing

import (
	"time"
)

const (
	// Command is the subcommand of the manager binary that reads a Query from its input and prints a Listing. It stops
	// when the input is closed.
	Command = "history"
	// MaxLimit bounds Query.Limit.
	MaxLimit = 1000
)

// Query selects changes.
type Query struct {
	// Since and Until bound the commit time. Until may be zero.
	Since time.Time `json:"since"`
	Until time.Time `json:"until,omitzero"`
	// Database, or Database and Table, restrict the changes to those of one object.
	Database string `json:"database,omitempty"`
	Table    string `json:"table,omitempty"`
	// Limit is the length of each list.
	Limit int `json:"limit"`
	// Point asks for Listing.MySQLVersion instead of changes.
	Point *Point `json:"point,omitempty"`
}

// Point is the target of a restore. The zero value is the latest point.
type Point struct {
	SnapshotID string    `json:"snapshotID,omitempty"`
	Time       time.Time `json:"time,omitzero"`
	GTID       string    `json:"gtid,omitempty"`
	BeforeGTID string    `json:"beforeGTID,omitempty"`
}

// Object is a database, or an object in it.
type Object struct {
	Database string `json:"database"`
	Name     string `json:"name,omitempty"`
}

// Change is a statement, or the rows that one transaction has inserted, updated or deleted in one table.
type Change struct {
	Time time.Time `json:"time"`
	GTID string    `json:"gtid"`
	// Kind consists of SQL keywords, such as DELETE or DROP TABLE.
	Kind    string   `json:"kind"`
	Objects []Object `json:"objects,omitempty"`
	// MoreObjects is the number of objects that Objects omits.
	MoreObjects int `json:"moreObjects,omitempty"`
	// Rows is zero for a statement, and for rows that could not be counted.
	Rows int64 `json:"rows,omitempty"`
}

// Listing is the answer to a Query.
type Listing struct {
	// Statements are the newest statements, newest first, and RowChanges the largest row changes, largest first.
	Statements []Change `json:"statements,omitempty"`
	RowChanges []Change `json:"rowChanges,omitempty"`
	// MoreStatements and MoreRowChanges count those beyond the limit.
	MoreStatements int64 `json:"moreStatements,omitempty"`
	MoreRowChanges int64 `json:"moreRowChanges,omitempty"`
	// Transactions is the number of transactions in the period, and First and Last are their commit times.
	Transactions int64     `json:"transactions"`
	First        time.Time `json:"first,omitzero"`
	Last         time.Time `json:"last,omitzero"`
	// MySQLVersion is the version on which Query.Point is restored.
	MySQLVersion string `json:"mysqlVersion,omitempty"`
	// Warnings name what could not be searched.
	Warnings []string `json:"warnings,omitempty"`
}
