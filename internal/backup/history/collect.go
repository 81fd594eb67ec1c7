// SPDX-License-Identifier: Apache-2.0

package history

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/history/listing"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
)

// maxObjects is how many objects of a statement are listed.
const maxObjects = 5

// collector keeps the changes that match a search.
type collector struct {
	search                 Search
	result                 listing.Listing
	statements, rowChanges ranking

	// gtid, committed and rows describe the current transaction. rows has one entry for each table and operation.
	gtid      binlog.GTID
	committed time.Time
	rows      []binlog.Rows
}

func newCollector(s Search) *collector {
	return &collector{search: s, statements: ranking{limit: s.Limit}, rowChanges: ranking{limit: s.Limit}}
}

// begin reports whether a transaction is in the period.
func (c *collector) begin(tx binlog.Transaction) bool {
	if tx.Committed.Before(c.search.Since) || c.search.endsBefore(tx.Committed) {
		return false
	}
	c.gtid, c.committed, c.rows = tx.GTID, tx.Committed, c.rows[:0]
	if c.result.Transactions++; c.result.First.IsZero() {
		c.result.First = tx.Committed
	}
	c.result.Last = tx.Committed
	return true
}

// isStaging reports whether an object belongs to a table restore, whose many changes would displace those of users.
func isStaging(o listing.Object) bool { return strings.HasPrefix(o.Database, naming.StagingDatabases) }

// Statement implements binlog.Visitor.
func (c *collector) Statement(statement binlog.Query) {
	kind, objects := Describe(statement)
	if slices.ContainsFunc(objects, isStaging) {
		if objects = slices.DeleteFunc(objects, isStaging); len(objects) == 0 {
			return
		}
	}
	if kind == "" || c.search.Database != "" && !slices.ContainsFunc(objects, c.search.matches) {
		return
	}
	if len(objects) > maxObjects {
		// The object that was asked for must not be among the omitted ones.
		first := max(0, slices.IndexFunc(objects, c.search.matches))
		objects[0], objects[first] = objects[first], objects[0]
	}
	shown := min(len(objects), maxObjects)
	c.statements.add(listing.Change{
		Time: c.committed, GTID: c.gtid.String(), Kind: kind,
		Objects: slices.Clone(objects[:shown]), MoreObjects: len(objects) - shown,
	})
}

// Rows implements binlog.Visitor.
func (c *collector) Rows(rows binlog.Rows) {
	if table := (listing.Object{Database: rows.Database, Name: rows.Table}); isStaging(table) || !c.search.matches(table) {
		return
	}
	for i, known := range slices.Backward(c.rows) {
		if known.Table == rows.Table && known.Database == rows.Database && known.Operation == rows.Operation {
			c.rows[i].Count += rows.Count
			return
		}
	}
	c.rows = append(c.rows, rows)
}

func (c *collector) end() {
	for _, rows := range c.rows {
		c.rowChanges.add(listing.Change{
			Time: c.committed, GTID: c.gtid.String(), Kind: rows.Operation, Rows: rows.Count,
			Objects: []listing.Object{{Database: rows.Database, Name: rows.Table}},
		})
	}
}

func (c *collector) listing() listing.Listing {
	result := c.result
	result.Statements, result.MoreStatements = c.statements.best, c.statements.dropped
	result.RowChanges, result.MoreRowChanges = c.rowChanges.best, c.rowChanges.dropped
	return result
}

// matches reports whether a change of the object concerns the search. That of a database concerns all its tables.
func (s Search) matches(o listing.Object) bool {
	same := func(a, b string) bool { return a == b || s.IgnoreCase && strings.EqualFold(a, b) }
	return s.Database == "" || same(s.Database, o.Database) && (s.Table == "" || o.Name == "" || same(s.Table, o.Name))
}

// ranking keeps the changes with the most rows. Among equals, the one that was added last comes first.
type ranking struct {
	limit   int
	best    []listing.Change
	dropped int64
}

func (r *ranking) add(change listing.Change) {
	i, _ := slices.BinarySearchFunc(r.best, change.Rows, func(c listing.Change, rows int64) int { return cmp.Compare(rows, c.Rows) })
	if r.best = slices.Insert(r.best, i, change); len(r.best) > r.limit {
		r.best, r.dropped = r.best[:r.limit], r.dropped+1
	}
}
