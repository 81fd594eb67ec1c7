// SPDX-License-Identifier: Apache-2.0

package tables

import (
	"bytes"
	"context"
	"database/sql"
	"fmt"
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
)

// Buckets is the number of checksums of a table without a key.
const Buckets = 1024

// Scanner sums parts of a table, for a comparison between the servers of a cluster. Values are compared as the
// server prints them, and large ones by a hash that the server computes.
type Scanner struct {
	// Table has no Limits and no size, and its Statement is Shown.
	Table

	db     Querier
	key    key
	format *rowFormat
}

// Layout is what the information schema says of a table's columns and keys. It does not name the table.
type Layout struct{ Columns, Keys [][]string }

// ReadLayout opens no table.
func ReadLayout(ctx context.Context, db Querier, name Name) (l Layout, err error) {
	if l.Columns, err = queryColumns(ctx, db, name); err == nil {
		l.Keys, err = queryKeys(ctx, db, name)
	}
	return l, err
}

// NewScanner takes the output of SHOW CREATE TABLE. db is a session with the settings of OpenReader.
func NewScanner(ctx context.Context, db Querier, name Name, shown string, layout Layout) (_ *Scanner, err error) {
	s := &Scanner{Name: name, Shown: shown, Statement: shown, db: db}
	if s.Definition, err = ParseDefinition(shown, name.Database); err != nil {
		return nil, err
	}
	s.columns = parseColumns(layout.Columns, shown)
	s.key = s.firstKey(layout.Keys)
	for i, c := range s.columns {
		if c.long || c.isOpaque() {
			s.columns[i].kind, s.columns[i].hashed = kindBytes, true
		}
	}
	s.format, err = newRowFormat(ctx, db, s.Table)
	return s, err
}

// HasKey reports whether the table can be divided into spans.
func (s *Scanner) HasKey() bool { return s.key.index != "" }

// Key is equal for two tables that give the same meaning to a Span.
func (s *Scanner) Key() string { return s.key.signature() }

// where returns what follows the table's name in a query for a span.
func (s *Scanner) where(span Span) (string, error) {
	condition, err := s.key.condition(span)
	return " FORCE INDEX (" + s.key.index + ") WHERE " + condition, err
}

// BoundAfter returns the key that follows some rows of a span, or nil if there is none.
func (s *Scanner) BoundAfter(ctx context.Context, span Span, rows int64) (bound Bound, _ error) {
	where, err := s.where(span)
	if err != nil {
		return nil, err
	}
	list, order := s.key.selectBound()
	query := fmt.Sprintf("SELECT %s FROM %s%s%s LIMIT %d, 1", list, s.Name, where, order, rows)
	err = eachRow(ctx, s.db, query, nil, func(row []sql.RawBytes) error {
		for _, value := range row {
			bound = append(bound, bytes.Clone(value))
		}
		return nil
	})
	return bound, err
}

// Divide returns at most n consecutive spans of at most some rows each, from the beginning of a span. The last one ends
// where that span does if it has no further rows. Where integer keys are dense, it does not count the rows.
func (s *Scanner) Divide(ctx context.Context, span Span, n int, rows int64) (spans []Span, _ error) {
	var last Span
	for range n {
		rest, counted := span, rows
		if ahead := s.key.skipDense(last, rows); ahead != nil {
			rest.From, counted = ahead, 0
		}
		next, err := s.BoundAfter(ctx, rest, counted)
		if err != nil {
			return nil, err
		}
		if next == nil || slices.EqualFunc(next, span.From, bytes.Equal) { // many rows can share a shortened value
			return append(spans, span), nil
		}
		last = Span{From: span.From, Before: next}
		spans, span.From = append(spans, last), next
	}
	return spans, nil
}

// Sum returns the checksum of a span.
func (s *Scanner) Sum(ctx context.Context, span Span) (sum Checksum, _ error) {
	where, err := s.where(span)
	if err != nil {
		return sum, err
	}
	err = s.eachSum(ctx, where, func(row Checksum) { sum = sum.Add(row) })
	return sum, err
}

// SumBuckets reads the whole table. A change of a row affects at most two of the checksums.
func (s *Scanner) SumBuckets(ctx context.Context) ([]Checksum, error) {
	sums := make([]Checksum, Buckets)
	return sums, s.eachSum(ctx, " USE INDEX ()", func(row Checksum) {
		bucket := &sums[row.Values[0]%Buckets]
		*bucket = bucket.Add(row)
	})
}

func (s *Scanner) eachSum(ctx context.Context, where string, visit func(Checksum)) error {
	summed := newSummer(s.format)
	return eachRow(ctx, s.db, s.format.selectAll()+where, nil, func(row []sql.RawBytes) error {
		visit(summed.of(row))
		return nil
	})
}

// Lock returns a statement that keeps the rows of a span as they are until its transaction ends. It waits for no row,
// so it causes no deadlock.
func (s *Scanner) Lock(span Span) (string, error) {
	where, err := s.where(span)
	mode := "SHARE"
	if s.key.index != identifier.Quote("PRIMARY") {
		mode = "UPDATE" // a shared lock through a secondary index leaves the rows themselves unlocked
	}
	return "SELECT COUNT(*) FROM " + s.Name.String() + where + " FOR " + mode + " NOWAIT", err
}
