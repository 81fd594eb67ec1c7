// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/protocol"
)

const (
	// maxFoundRows is the largest FOUND_ROWS() that is restored, by selecting as many rows.
	maxFoundRows = 10_000
	// catchUpTimeout is the default of the lag with which a replica serves reads.
	catchUpTimeout = 10 * time.Second
)

// attach gives a parked session a server with its state.
func (s *session) attach(ctx context.Context) error {
	if s.server != nil {
		return nil
	}
	err := s.connect(ctx, s.relay.config.HoldTimeout, func(b *server) error {
		limit(b.Stream, moveTimeout)
		if err := s.logInAgain(ctx, b); err != nil {
			return err
		}
		err := s.restore(ctx, b)
		if _, is := errors.AsType[Cause](err); is {
			return err
		} else if isLasting(err) || errors.Is(err, protocol.ErrMalformed) {
			return CauseRestore
		}
		return err
	})
	if _, is := errors.AsType[protocol.ServerError](err); is { // in place of a greeting
		return CauseLogin
	} else if err != nil {
		return err
	}
	s.parked, s.hasMoved = nil, true
	s.reserveParked(0)
	s.resume()
	s.relay.config.Moved()
	return nil
}

// restore sets the roles early, because the other steps may need their privileges.
func (s *session) restore(ctx context.Context, b *server) error {
	p := s.parked
	for _, step := range []func() error{
		func() error { return p.awaitTransactions(b) },
		func() error { return p.restoreAccount(b) },
		func() error { return b.run(p.assignments...) },
		func() error { return p.restoreSettings(ctx, b) },
		func() error { return p.restoreCollation(b) },
		func() error { return s.state.restoreStatements(b, p.database) },
		func() error { return s.state.restoreOption(b) },
		func() error { return p.restorePrevious(b, &s.state.stale) },
	} {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

func (b *server) run(statements ...string) error {
	for _, statement := range statements {
		if _, err := b.query(statement); err != nil {
			return err
		}
	}
	return nil
}

// awaitTransactions keeps a session from going back in time, on a replica that lags more or after a restore.
func (p *snapshot) awaitTransactions(b *server) error {
	if len(p.executed) == 0 {
		return nil
	}
	limit(b.Stream, catchUpTimeout+moveTimeout)
	a, err := b.selectRow(fmt.Sprintf("CAST(WAIT_FOR_EXECUTED_GTID_SET(_utf8mb4 x'%x', %.0f) AS BINARY)", p.executed, catchUpTimeout.Seconds()), 1)
	if err == nil && string(a.row[0]) != "0" {
		return CauseBehind
	}
	return err
}

// restoreAccount checks that the login has found the same account, which depends on the relay's address.
func (p *snapshot) restoreAccount(b *server) error {
	const account = "CAST(CURRENT_USER() AS BINARY), CAST(CURRENT_ROLE() AS BINARY)"
	switch a, err := b.selectRow(account, 2); {
	case err != nil:
		return err
	case string(a.row[0]) != p.user:
		return CauseRestore
	case string(a.row[1]) != p.roles:
		return b.run("SET NAMES utf8mb4", "SET ROLE "+p.roles)
	}
	return nil
}

// restoreSettings also keeps the values that the session had from its server, where the new one lets it, because the
// client may have set them too. It needs two rounds, because one variable can change another.
func (p *snapshot) restoreSettings(ctx context.Context, b *server) error {
	const rounds = 2
	known, err := p.drain.variablesOf(ctx, b.instance)
	if err != nil {
		return err
	}
	for round := 0; ; round++ {
		a, err := b.selectRow(known.array, 1)
		current := settings{variables: known}
		if err == nil {
			current.changed, err = known.changed(a.row[0])
		}
		if err != nil {
			return err
		}
		differing := p.settings.differences(current)
		if len(differing) == 0 || round == rounds {
			return map[bool]error{false: CauseRestore}[p.settings.isMetBy(current)]
		}
		for _, name := range differing {
			if _, err := b.query(p.settings.assignment(name)); err != nil && !isLasting(err) {
				return err
			}
		}
	}
}

func (p *snapshot) restoreCollation(b *server) error {
	if p.resultsCollation == 0 {
		return nil
	}
	return b.run(fmt.Sprint("SET character_set_results = ", p.resultsCollation))
}

// restoreStatements prepares each statement in its own default database, and then selects that of the session. A
// statement that the server refuses ends the session only when it is used.
func (s *state) restoreStatements(b *server, final string) error {
	current := ""
	use := func(name string) (err error) {
		if name != current {
			if _, err = b.call(protocol.CommandInitDB, []byte(name)); err == nil {
				current = name
			}
		}
		return err
	}
	byDatabase := func(x, y *statement) int { return cmp.Compare(x.database.name, y.database.name) }
	for _, st := range slices.SortedFunc(maps.Values(s.statements), byDatabase) {
		var a answer
		err := use(st.database.name)
		if err == nil {
			a, err = b.call(protocol.CommandPrepare, st.text)
		}
		if err != nil && !isLasting(err) {
			return err
		}
		if st.serverID, st.lacksTypes = a.statement, st.types != nil; a.parameters != st.parameters {
			st.serverID = 0
		}
	}
	return use(final)
}

func (s *state) restoreOption(b *server) (err error) {
	if s.multiStatements != nil {
		_, err = b.call(protocol.CommandSetOption, s.multiStatements)
	}
	return err
}

// restorePrevious restores what the previous statement has left, and adds the rest to stale. A result sets ROW_COUNT()
// to -1, and a ping to 0.
func (p *snapshot) restorePrevious(b *server, stale *hints) error {
	if p.nextTransaction != "" {
		if err := b.run("SET TRANSACTION " + p.nextTransaction); err != nil {
			return err
		}
	}
	rows := min(p.foundRows, maxFoundRows)
	a, err := b.query(fmt.Sprintf("SELECT 0 FROM JSON_TABLE(CONVERT(CONCAT('[', REPEAT('0,', %d), '0]') USING utf8mb4), "+
		"_utf8mb4 '$[*]' COLUMNS (i FOR ORDINALITY)) t LIMIT %[1]d", rows))
	if err != nil {
		return err
	} else if a.status&inTransaction != 0 {
		return CauseRestore
	}
	if int64(a.rows) != p.foundRows {
		*stale |= readsFoundRows
	}
	if p.rowCount > 0 || p.hasWarnings {
		*stale |= readsPrevious
	} else if p.rowCount == 0 {
		_, err = b.call(protocol.CommandPing, nil)
	}
	return err
}
