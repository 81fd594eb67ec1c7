// SPDX-License-Identifier: Apache-2.0

package top

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/activity"
	"github.com/keelson-dev/mysql-operator/internal/mysql/resultset"
	"github.com/keelson-dev/mysql-operator/internal/mysql/statements"
)

const (
	deadlockHeading = "\nLATEST DETECTED DEADLOCK\n------------------------\n"
	deadlocksQuery  = statements.Select + "`COUNT` FROM information_schema.INNODB_METRICS WHERE NAME = 'lock_deadlocks'"
	// deadlockTimeout is needed because SHOW ignores MAX_EXECUTION_TIME.
	deadlockTimeout = time.Second
)

var (
	deadlockStatement = regexp.MustCompile(`(?s)\nMySQL thread id (\d+),[^\n]*(.*?)(?:\n\*\*\* |$)`)
	deadlockObject    = regexp.MustCompile(`^(?:RECORD LOCKS .*? (index .*)|TABLE LOCK (table .*)) trx id `)
)

// readDeadlock returns nil if there has been none.
func readDeadlock(ctx context.Context, db resultset.Querier) (*activity.Deadlock, error) {
	ctx, cancel := context.WithTimeout(ctx, deadlockTimeout)
	defer cancel()
	var (
		count                int64
		engine, name, status string
	)
	err := resultset.Each(ctx, db, deadlocksQuery, []any{&count}, func() {})
	if err == nil && count > 0 {
		err = resultset.Each(ctx, db, "SHOW ENGINE INNODB STATUS", []any{&engine, &name, &status}, func() {})
	}
	if err != nil {
		return nil, fmt.Errorf("read the last deadlock: %w", err)
	}
	return parseDeadlock(status), nil
}

// parseDeadlock accepts only headings that occur once. The status quotes statements verbatim, so a literal that
// contains a heading would otherwise be taken for a statement or a name.
func parseDeadlock(status string) *activity.Deadlock {
	_, rest, _ := strings.Cut(status, deadlockHeading)
	// InnoDB uses the container's time zone.
	at, err := time.ParseInLocation(time.DateTime, rest[:min(len(rest), len(time.DateTime))], time.Now().Location())
	if err != nil || strings.Count(status, deadlockHeading) != 1 {
		return nil
	}
	d := &activity.Deadlock{Time: at.UTC()}
	rest, victim, _ := strings.Cut(rest, "\n*** WE ROLL BACK TRANSACTION ")
	for n := 1; ; n++ {
		begins := fmt.Sprintf("\n*** (%d) TRANSACTION:\n", n)
		waits := fmt.Sprintf("\n*** (%d) WAITING FOR THIS LOCK TO BE GRANTED:\n", n)
		var body string
		_, rest, _ = strings.Cut(rest, begins)
		body, rest, _ = strings.Cut(rest, waits)
		statement, object := deadlockStatement.FindStringSubmatch(body), deadlockObject.FindStringSubmatch(rest)
		if statement == nil || object == nil || strings.Count(status, begins) != 1 || strings.Count(status, waits) != 1 {
			return d
		}
		d.Transactions = append(d.Transactions, activity.Deadlocked{
			Session: statement[1], Statement: statements.Normalize(statement[2]),
			WaitedFor: statements.Printable(object[1] + object[2]), RolledBack: strings.HasPrefix(victim, fmt.Sprintf("(%d)", n)),
		})
	}
}
