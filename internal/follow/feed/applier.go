// SPDX-License-Identifier: Apache-2.0

package feed

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

// applierFailures selects the errors of a follower's channel.
const applierFailures = `SELECT LAST_ERROR_MESSAGE, APPLYING_TRANSACTION, LAST_ERROR_NUMBER
	FROM performance_schema.replication_applier_status_by_worker
	WHERE CHANNEL_NAME = '` + User + `' AND LAST_ERROR_NUMBER <> 0
	UNION ALL SELECT LAST_ERROR_MESSAGE, '', LAST_ERROR_NUMBER FROM performance_schema.replication_applier_status_by_coordinator
	WHERE CHANNEL_NAME = '` + User + `' AND LAST_ERROR_NUMBER <> 0`

// applierTime selects the commit time of the oldest transaction that is being applied. MySQL 5.7 sends none.
const applierTime = `SELECT FLOOR(MIN(UNIX_TIMESTAMP(APPLYING_TRANSACTION_ORIGINAL_COMMIT_TIMESTAMP)))
	FROM performance_schema.replication_applier_status_by_worker WHERE CHANNEL_NAME = '` + User + `' AND APPLYING_TRANSACTION <> ''`

// Applier is the state of a follower's channel.
type Applier struct {
	Failures [][]string
	// Applying is when the source committed the oldest transaction that is being applied, or zero.
	Applying time.Time
}

// ReadApplier asks a follower.
func ReadApplier(ctx context.Context, db tables.Querier) (a Applier, err error) {
	if a.Failures, err = tables.Query(ctx, db, applierFailures); err != nil {
		return a, err
	}
	row, err := tables.QueryRow(ctx, db, applierTime)
	if err != nil {
		return a, err
	}
	if seconds, _ := strconv.ParseInt(row[0], 10, 64); seconds > 0 { // NULL gives 0
		a.Applying = time.Unix(seconds, 0)
	}
	return a, nil
}

// failureGrace is how long an error must recur before it counts as lasting. A switchover or a broken connection also
// stops the applier with an error, which the next attempt does not get.
const failureGrace = 30 * time.Second

// ApplierFailure keeps the applier's error while the instance recreates the channel for its next attempt.
type ApplierFailure struct {
	// message is the server's, and may have values of rows.
	message string
	// Number is that of the error, and Transaction is empty if it is unknown.
	Number      int
	Transaction gtid.Set
	// applied is what the cluster had when the error was last seen.
	applied             gtid.Set
	firstSeen, lastSeen time.Time
}

// Record takes Applier.Failures.
func (f *ApplierFailure) Record(rows [][]string, applied gtid.Set, now time.Time) {
	if len(rows) == 0 {
		return
	}
	if f.firstSeen.IsZero() {
		f.firstSeen = now
	}
	// The workers that wait for a failed one report 3030.
	row := rows[max(0, slices.IndexFunc(rows, func(row []string) bool { return row[2] != "3030" }))]
	f.Number, _ = strconv.Atoi(row[2]) // it is an integer column
	f.message, f.applied, f.lastSeen = row[0], applied, now
	f.Transaction, _ = gtid.Parse(row[1]) // empty if it is unknown
}

// ForgetIfPassed also takes the time up to which the cluster is current, because an idle source causes no progress.
func (f *ApplierFailure) ForgetIfPassed(applied gtid.Set, current time.Time) {
	if applied.Contains(f.Transaction) && !applied.Equal(f.applied) || current.After(f.lastSeen) {
		*f = ApplierFailure{}
	}
}

// Cause returns the applier's error or "", and whether it has recurred for long enough to need the user.
func (f *ApplierFailure) Cause() (message string, lasting bool) {
	return mysql.DescribeApplierError(f.Number, f.message), f.lastSeen.Sub(f.firstSeen) >= failureGrace
}

// Names reports whether the applier's error names a table.
func (f *ApplierFailure) Names(name tables.Name) bool {
	plain := name.Database + "." + name.Table
	return strings.Contains(f.message, " "+plain+";") || strings.Contains(f.message, "'"+plain+"'")
}
