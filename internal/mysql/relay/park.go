// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/protocol"
)

// snapshot is the state of a parked session that only its server knew.
type snapshot struct {
	drain    *drain
	settings settings
	// user and roles are in UTF-8. database is in the client's character set, and empty for none.
	user, roles, database string
	// executed is the GTID set of the server, which has all that the session can have seen.
	executed []byte
	// resultsCollation is the hidden part of character_set_results, which the definitions of columns show. It may be 0.
	resultsCollation uint16
	// assignments are statements for user variables and a fixed timestamp.
	assignments []string
	// nextTransaction has the characteristics of the next transaction, if they are not those of the session.
	nextTransaction     string
	rowCount, foundRows int64
	hasWarnings         bool
}

// park leaves the server, unless the session is in a transaction or has yet to release something. It returns an error
// if the session must end.
func (s *session) park(ctx context.Context, d *drain) error {
	d.reading.Add(1)
	defer d.reading.Add(-1)
	userVariables, cause := s.check(ctx, d)
	known, err := d.variablesOf(ctx, d.from)
	if cause == "" && err != nil {
		cause = CauseUnknown
	}
	switch s.state.blocked = cause; {
	case s.state.inTransaction || cause != "" && !d.isOverdue(s):
		return nil
	case cause != "":
		return cause
	}
	s.pause()
	parked := &snapshot{drain: d, settings: settings{variables: known}}
	if err := parked.read(s, userVariables); err != nil {
		return err
	} else if s.state.seen&setsTransaction != 0 && parked.readNextTransaction(ctx, s.server) != nil {
		return CauseUnknown
	}
	if !s.state.database.isKnown {
		*s.state.database = database{parked.database, true}
	}
	_, _ = s.server.call(protocol.CommandQuit, nil) // closing the socket ends the session too
	s.server.close()
	s.server, s.parked = nil, parked
	s.relay.release(s)
	return nil
}

// check changes nothing on the server. It finds the transaction that a failed statement has begun.
func (s *session) check(ctx context.Context, d *drain) (userVariables []string, _ Cause) {
	if s.account.password == nil {
		return nil, CauseLogin
	}
	state := d.inspect(ctx, s.server.greeting.ID)
	if state == nil {
		return nil, CauseUnknown
	} else if s.state.inTransaction = state.Isolation != ""; s.state.inTransaction {
		return nil, ""
	} else if cause := s.state.obstacle(); cause != "" {
		return nil, cause
	}
	return state.UserVariables, obstacle(state)
}

// read returns a Cause. Results in a character set that does not extend ASCII show the hidden one of a numeric
// variable.
func (p *snapshot) read(s *session, userVariables []string) error {
	p.drain.querying <- struct{}{}
	defer func() { <-p.drain.querying }()
	limit(s.server.Stream, moveTimeout)
	if p.readPrevious(s.server) != nil {
		return CauseUnknown
	} else if err := p.readRest(s, userVariables); errors.Is(err, protocol.ErrTooLarge) {
		return CauseUserVariable
	} else if err != nil {
		return CauseUnknown
	}
	if len(userVariables) > 0 && slices.Contains([]string{`"ucs2"`, `"utf16"`, `"utf16le"`, `"utf32"`}, p.settings.value("character_set_results")) {
		return CauseUserVariable
	}
	return nil
}

// readPrevious must be the first statement. The casts keep character_set_results from converting the values.
func (p *snapshot) readPrevious(b *server) (err error) {
	a, err := b.selectRow("CAST(ROW_COUNT() AS BINARY), CAST(FOUND_ROWS() AS BINARY), CAST(@@warning_count AS BINARY), "+p.settings.array, 4)
	if err != nil {
		return err
	} else if a.status&inTransaction != 0 {
		return CauseUnknown
	}
	p.rowCount, _ = strconv.ParseInt(string(a.row[0]), 10, 64) // both are integers
	p.foundRows, _ = strconv.ParseInt(string(a.row[1]), 10, 64)
	p.hasWarnings = string(a.row[2]) != "0"
	p.settings.changed, err = p.settings.variables.changed(a.row[3])
	return err
}

// readRest changes settings of the session, which is about to end. A timestamp is fixed if two statements have the
// same.
func (p *snapshot) readRest(s *session, userVariables []string) error {
	// A value is kept in hexadecimal, and copied twice when it is restored.
	const own, expansion = 5, 6
	b := s.server
	before, err := p.stopConversions(b)
	if err != nil {
		return err
	}
	charset := strings.Trim(p.settings.value("character_set_client"), `"`)
	list := []string{"CAST(@@timestamp AS BINARY), CURRENT_USER(), CURRENT_ROLE(), CONVERT(DATABASE() USING `" + charset + "`), @@GLOBAL.gtid_executed"}
	for _, name := range userVariables {
		list = append(list, selectUserVariable(name))
	}
	a, err := b.selectRow(strings.Join(list, ", "), own+userVariableColumns*len(userVariables))
	if err != nil {
		return err
	}
	size := 0
	for _, value := range a.row[own:] {
		size += expansion * len(value)
	}
	if !s.reserveParked(size) {
		return protocol.ErrTooLarge
	}
	p.user, p.roles, p.database, p.executed = string(a.row[1]), string(a.row[2]), string(a.row[3]), bytes.Clone(a.row[4])
	if before == string(a.row[0]) {
		p.assignments = append(p.assignments, "SET timestamp = "+string(a.row[0]))
	}
	for i, name := range userVariables {
		at := own + userVariableColumns*i
		p.assignments = append(p.assignments, "SET @`"+name+"` = "+userVariableLiteral(a.columns[at], a.row[at:]))
	}
	return nil
}

// stopConversions has the server describe and send values as they are. It returns the timestamp.
func (p *snapshot) stopConversions(b *server) (string, error) {
	if p.settings.value("resultset_metadata") != `"FULL"` {
		if err := b.run("SET resultset_metadata = FULL"); err != nil {
			return "", err
		}
	}
	a, err := b.selectRow("_utf8mb4 '', CAST(@@timestamp AS BINARY)", 2)
	if err != nil {
		return "", err
	} else if results := p.settings.value("character_set_results"); results != "null" && results != `"binary"` {
		p.resultsCollation, _, _ = parseColumn(a.columns[0])
	}
	return string(a.row[1]), b.run("SET character_set_results = NULL, character_set_connection = utf8mb4")
}

// readNextTransaction begins a transaction, because nothing else shows the effect of SET TRANSACTION.
func (p *snapshot) readNextTransaction(ctx context.Context, b *server) error {
	a, err := b.query("START TRANSACTION")
	if err != nil {
		return err
	}
	state := p.drain.inspect(ctx, b.greeting.ID)
	if state == nil || state.Isolation == "" {
		return CauseUnknown
	}
	var differing []string
	if `"`+strings.ReplaceAll(state.Isolation, " ", "-")+`"` != p.settings.value("transaction_isolation") {
		differing = append(differing, "ISOLATION LEVEL "+state.Isolation)
	}
	if isReadOnly := a.status&readOnlyTransaction != 0; isReadOnly != (p.settings.value("transaction_read_only") == "1") {
		differing = append(differing, map[bool]string{true: "READ ONLY", false: "READ WRITE"}[isReadOnly])
	}
	p.nextTransaction = strings.Join(differing, ", ")
	return nil
}
