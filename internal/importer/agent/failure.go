// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"errors"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/feed"
	"github.com/keelson-dev/mysql-operator/internal/gtid"
)

const applierFailures = `SELECT LAST_ERROR_MESSAGE, APPLYING_TRANSACTION FROM performance_schema.replication_applier_status_by_worker
	WHERE CHANNEL_NAME = '` + feed.User + `' AND LAST_ERROR_NUMBER <> 0
	UNION ALL SELECT LAST_ERROR_MESSAGE, '' FROM performance_schema.replication_applier_status_by_coordinator
	WHERE CHANNEL_NAME = '` + feed.User + `' AND LAST_ERROR_NUMBER <> 0`

// failureGrace is how long an error must recur before it counts as lasting. A switchover or a broken connection also
// stops the applier with an error, which the next attempt does not get.
const failureGrace = 30 * time.Second

// applierFailure keeps the applier's error while the instance recreates the channel for its next attempt.
type applierFailure struct {
	message string
	// transaction is empty if it is unknown. applied is what the cluster had when the error was last seen.
	transaction, applied gtid.Set
	firstSeen, lastSeen  time.Time
}

// record takes the rows of applierFailures.
func (f *applierFailure) record(rows [][]string, applied gtid.Set, now time.Time) {
	if len(rows) == 0 {
		return
	}
	if f.firstSeen.IsZero() {
		f.firstSeen = now
	}
	f.message, f.applied, f.lastSeen = rows[0][0], applied, now
	f.transaction, _ = gtid.Parse(rows[0][1]) // empty if it is unknown
}

// forgetIfPassed also takes the time up to which the cluster is current, because an idle source causes no progress.
func (f *applierFailure) forgetIfPassed(applied gtid.Set, current time.Time) {
	if applied.Contains(f.transaction) && !applied.Equal(f.applied) || current.After(f.lastSeen) {
		*f = applierFailure{}
	}
}

func (f *applierFailure) problem() error {
	switch {
	case f.firstSeen.IsZero():
		return nil
	case f.lastSeen.Sub(f.firstSeen) < failureGrace:
		return errors.New("the applier has stopped, and is being restarted")
	}
	return lastingError{errors.New("the cluster cannot apply a transaction, and never skips one; if no setting makes " +
		"it valid, delete the cluster and its PVCs, and import again: " + f.message)}
}
