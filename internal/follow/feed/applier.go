// SPDX-License-Identifier: Apache-2.0

package feed

import (
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// ApplierFailures selects the errors of a follower's channel.
const ApplierFailures = `SELECT LAST_ERROR_MESSAGE, APPLYING_TRANSACTION FROM performance_schema.replication_applier_status_by_worker
	WHERE CHANNEL_NAME = '` + User + `' AND LAST_ERROR_NUMBER <> 0
	UNION ALL SELECT LAST_ERROR_MESSAGE, '' FROM performance_schema.replication_applier_status_by_coordinator
	WHERE CHANNEL_NAME = '` + User + `' AND LAST_ERROR_NUMBER <> 0`

// failureGrace is how long an error must recur before it counts as lasting. A switchover or a broken connection also
// stops the applier with an error, which the next attempt does not get.
const failureGrace = 30 * time.Second

// ApplierFailure keeps the applier's error while the instance recreates the channel for its next attempt.
type ApplierFailure struct {
	message string
	// transaction is empty if it is unknown. applied is what the cluster had when the error was last seen.
	transaction, applied gtid.Set
	firstSeen, lastSeen  time.Time
}

// Record takes the rows of ApplierFailures.
func (f *ApplierFailure) Record(rows [][]string, applied gtid.Set, now time.Time) {
	if len(rows) == 0 {
		return
	}
	if f.firstSeen.IsZero() {
		f.firstSeen = now
	}
	f.message, f.applied, f.lastSeen = rows[0][0], applied, now
	f.transaction, _ = gtid.Parse(rows[0][1]) // empty if it is unknown
}

// ForgetIfPassed also takes the time up to which the cluster is current, because an idle source causes no progress.
func (f *ApplierFailure) ForgetIfPassed(applied gtid.Set, current time.Time) {
	if applied.Contains(f.transaction) && !applied.Equal(f.applied) || current.After(f.lastSeen) {
		*f = ApplierFailure{}
	}
}

// Cause returns the applier's error or "", and whether it has recurred for long enough to need the user.
func (f *ApplierFailure) Cause() (message string, lasting bool) {
	return f.message, f.lastSeen.Sub(f.firstSeen) >= failureGrace
}
