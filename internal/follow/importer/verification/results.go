// SPDX-License-Identifier: Apache-2.0

package verification

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode/utf8"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

// These are the limits of the API fields.
const maxMismatches, maxPending, maxMessage = 20, 256, 1024

// Results is safe for concurrent use.
type Results struct {
	mu    sync.Mutex
	state mysqlv1.ImportVerification
	// generation changes when the Pass in progress becomes invalid.
	generation int
	// known is nil until the tables have been listed.
	known map[tables.Name]bool
	// altered has the tables with DDL since their comparison began, and anyAltered is the same for the catalog.
	altered    map[string]bool
	anyAltered bool
	// remaining has the ranges that the interrupted comparison of a table has not found equal.
	remaining map[tables.Name]tables.Ranges
	// omitted has the objects that must be copied again. One is true once the stored status says that it is unverified.
	omitted map[tables.Name]bool
	// decision is an XA COMMIT or XA ROLLBACK that is omitted in the same way.
	decision        binlog.GTID
	decisionOmitted bool
}

// New continues a stored verification. The caller must Note the DDL since its position before the first Pass. Release
// 0.4.0 stored no position, and compared no definitions.
func New(stored *mysqlv1.ImportVerification) *Results {
	r := &Results{altered: map[string]bool{}, omitted: map[tables.Name]bool{}, remaining: map[tables.Name]tables.Ranges{}}
	if stored != nil {
		stored.DeepCopyInto(&r.state)
	}
	if r.state.CompletionTime = nil; r.state.Position == "" {
		r.restart()
	}
	return r
}

func (r *Results) locked(change func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	change()
}

// State returns a copy for the status.
func (r *Results) State() (state *mysqlv1.ImportVerification) {
	r.locked(func() { state = r.state.DeepCopy() })
	return state
}

// Restart discards all results.
func (r *Results) Restart() { r.locked(r.restart) }

func (r *Results) restart() {
	r.state = mysqlv1.ImportVerification{Request: r.state.Request, SourceUUID: r.state.SourceUUID, Repairs: r.state.Repairs}
	r.generation++
	clear(r.altered)
	clear(r.remaining)
}

// RestartFor discards the results if they belong to another request or server.
func (r *Results) RestartFor(request, sourceUUID string) (restarted bool) {
	r.locked(func() {
		if restarted = r.state.Request != request || r.state.SourceUUID != sourceUUID; restarted {
			r.state.Request, r.state.SourceUUID = request, sourceUUID
			r.restart()
		}
	})
	return restarted
}

// NotedUpTo records that Note has been called for the source's statements before a position.
func (r *Results) NotedUpTo(position binlog.Position) {
	r.locked(func() { r.state.Position = position.String() })
}

// Note takes a statement of the source. Unlike row events, a statement can have another result in the cluster.
func (r *Results) Note(kind string, object tables.Name) {
	r.mu.Lock()
	defer r.mu.Unlock()
	_, omitted := r.omitted[object]
	switch {
	case !utf8.ValidString(object.String()): // the name is in the client's character set
		r.restart()
	case omitted, r.isHarmless(kind, object):
		return
	case kind == "DROP TABLE":
		delete(r.known, object)
		r.state.Pending = without(r.state.Pending, object.String())
	case kind == "DROP DATABASE":
		maps.DeleteFunc(r.known, func(name tables.Name, _ bool) bool { return name.Database == object.Database })
	case changesTable.MatchString(kind):
		r.void(object)
	}
	r.state.CompletionTime, r.anyAltered = nil, true
}

// isHarmless finds the statements that applications repeat, and that have the same result in the cluster, or none.
func (r *Results) isHarmless(kind string, object tables.Name) bool {
	switch kind {
	case "CREATE TABLE":
		return r.known[object]
	case "DROP TABLE":
		return r.known != nil && !r.known[object] && !slices.Contains(r.state.Pending, object.String())
	case "CREATE DATABASE":
		for name := range r.known {
			if name.Database == object.Database {
				return true
			}
		}
	}
	return kind == "TRUNCATE TABLE"
}

var changesTable = regexp.MustCompile(` (TABLE|INDEX|statement)`)

func (r *Results) void(table tables.Name) {
	name := table.String()
	delete(r.remaining, table)
	r.state.Pending, r.state.CompletionTime = append(without(r.state.Pending, name), name), nil
	if r.altered[name] = true; len(r.state.Pending) > maxPending {
		r.restart()
	}
}

// expectRepair keeps the cause of an earlier failure visible during the next attempt.
func (r *Results) expectRepair(name, difference string) {
	if len(r.state.Mismatches) < maxMismatches && !slices.ContainsFunc(r.state.Mismatches, about(name)) {
		m := entry(name, difference)
		m.Repairing = true
		r.state.Mismatches = append(r.state.Mismatches, m)
	}
}

// Repaired records that an object was copied again.
func (r *Results) Repaired(name, difference string) {
	r.locked(func() {
		all := append(slices.DeleteFunc(r.state.Repairs, about(name)), entry(name, difference))
		r.state.Repairs = all[max(0, len(all)-maxMismatches):]
	})
}

func entry(name, message string) mysqlv1.ImportMismatch {
	return mysqlv1.ImportMismatch{Table: name, Message: strings.ToValidUTF8(message[:min(len(message), maxMessage)], "?")}
}

func about(name string) func(mysqlv1.ImportMismatch) bool {
	return func(m mysqlv1.ImportMismatch) bool { return m.Table == name }
}

func without(list []string, name string) []string {
	return slices.DeleteFunc(list, func(other string) bool { return other == name })
}

func isVerified(state *mysqlv1.ImportVerification, name string) bool {
	return name <= state.LastTable && !slices.Contains(state.Pending, name) && !slices.ContainsFunc(state.Mismatches, about(name))
}
