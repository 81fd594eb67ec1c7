// SPDX-License-Identifier: Apache-2.0

package binlog

// Effect is a Visitor that finds out whether a transaction is more than a no-op.
type Effect struct {
	// ChangesData is true after rows, DDL, and the end of a prepared XA transaction.
	ChangesData bool
}

// Statement implements Visitor.
func (e *Effect) Statement(q Query) { e.ChangesData = e.ChangesData || class(q.Text) == classChange }

// Rows implements Visitor.
func (e *Effect) Rows(Rows) { e.ChangesData = true }
