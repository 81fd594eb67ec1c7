// SPDX-License-Identifier: Apache-2.0

package guard

import (
	"slices"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
)

// Session is a client connection.
type Session struct {
	Connection int64
	// Event identifies the session's current statement, or its last one if it is idle.
	Event int64
	User  string
	// Age is how long the statement has run, or how long the session has been idle.
	Age time.Duration
	// Select is true if the session is running a SELECT that the client sent, and is not committing.
	Select bool
	// Text is the normalized statement.
	Text string
	// Transaction is true if the session has an open InnoDB transaction, which has changed ChangedRows rows.
	Transaction bool
	ChangedRows int64
	// Idle is true if the server waits for the client, and Blocks if another session waits for one of its locks.
	Idle, Blocks bool
	// Blocked is true while the session waits for a lock. Ending it would leave the cause.
	Blocked bool
}

// offense returns the rule that the session breaks.
func (s Session) offense(g signals.Guard) (signals.Offender, bool) {
	o := signals.Offender{User: s.User, Connection: s.Connection, Age: s.Age, ChangedRows: s.ChangedRows}
	switch {
	case len(g.Users) > 0 && !slices.Contains(g.Users, s.User):
	case s.Select && !s.Blocked && exceeds(s.Age, g.MaxQueryTime):
		o.Rule, o.Text = signals.LongQuery, s.Text
	case s.Idle && s.Transaction && s.Blocks && exceeds(s.Age, g.MaxIdleInTransaction):
		o.Rule = signals.IdleTransaction
	}
	return o, o.Rule != ""
}

func exceeds(age, limit time.Duration) bool { return limit > 0 && age > limit }

// IsSelect reports whether the text of a prepared statement is certainly a SELECT. The server names the type of other
// statements itself.
func IsSelect(text string) bool {
	// The server truncates the text, and what follows a common table expression may be in the missing part.
	const truncatedAt = 1000
	l := lexer.New(text, lexer.Mode{})
	first := l.Next()
	for first.Kind == lexer.Space || first.Kind == lexer.Comment || first.Is("(") {
		first = l.Next() // not into an executable comment, which the server may have skipped
	}
	// The session's mode is unknown, so words in quotes count too.
	words := strings.FieldsFunc(strings.ToUpper(l.Rest()), func(r rune) bool { return r < 'A' || r > 'Z' })
	return first.Is("SELECT") ||
		first.Is("WITH") && len(text) < truncatedAt && !slices.Contains(words, "UPDATE") && !slices.Contains(words, "DELETE")
}
