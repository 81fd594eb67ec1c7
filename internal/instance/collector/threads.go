// SPDX-License-Identifier: Apache-2.0

package collector

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/resultset"
	"github.com/keelson-dev/mysql-operator/internal/mysql/statements"
)

// threadsQuery avoids information_schema.PROCESSLIST, which holds a global mutex.
const threadsQuery = statements.Select + `COALESCE(COMMAND, ''), COALESCE(STATE, ''), COUNT(*)
	FROM performance_schema.processlist WHERE ID != CONNECTION_ID() GROUP BY 1, 2`

// readThreads counts the sessions other than its own.
func readThreads(ctx context.Context, db *sql.DB, b *batch) error {
	var (
		command, state string
		count          float64
	)
	byCommand, byState := map[[2]string]float64{}, map[string]float64{}
	err := resultset.Each(ctx, db, threadsQuery, []any{&command, &state, &count}, func() {
		byCommand[[2]string{stateLabel(command), stateLabel(state)}] += count
		if command == "Sleep" {
			state = "idle"
		}
		byState[strings.ToLower(cmp.Or(state, "other"))] += count
	})
	if err != nil {
		return fmt.Errorf("read the sessions: %w", err)
	}
	for labels, n := range byCommand {
		b.add(processlist, n, labels[:]...)
	}
	for label, n := range byState {
		b.add(threadStates, n, label)
	}
	return nil
}

// stateLabel spells a command or a state as mysqld_exporter does.
func stateLabel(text string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case strings.ContainsRune(";,:.()", r):
			return -1
		case r == ' ' || r == '-':
			return '_'
		}
		return r
	}, strings.ToLower(cmp.Or(text, "unknown")))
}
