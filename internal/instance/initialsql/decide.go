// SPDX-License-Identifier: Apache-2.0

package initialsql

import (
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/admin"
)

const interruption = "a failover, a switchover, a restart or a restore interrupted the initial SQL, so the database may be incomplete"

// facts describe a database on which no run is in progress.
type facts struct {
	// last is the record of the requesting object, or else of another one.
	last  admin.InitialRun
	empty bool
}

// decide returns the record that the requesting object should have. The state Running means that a run is due.
func decide(r *wire.InitialSQLRequest, f facts) admin.InitialRun {
	next := admin.InitialRun{ObjectUID: r.GetObjectUid(), Attempt: r.GetAttempt()}
	isNew, failed := f.last.ObjectUID != next.ObjectUID, f.last.State == admin.InitialFailed
	switch {
	case f.empty && (isNew || failed && next.Attempt > f.last.Attempt):
		next.State = admin.InitialRunning
	case !isNew:
		return f.last
	case failed: // a recreated object must not report a partly filled database as Ready
		next.State, next.Failure = f.last.State, f.last.Failure
	default:
		next.State = admin.InitialSkipped
	}
	return next
}

func replyOf(run admin.InitialRun) *wire.InitialSQLReply {
	states := map[string]wire.InitialSQLState{
		admin.InitialRunning:   wire.InitialSQLState_INITIAL_SQL_STATE_RUNNING,
		admin.InitialCompleted: wire.InitialSQLState_INITIAL_SQL_STATE_COMPLETED,
		admin.InitialSkipped:   wire.InitialSQLState_INITIAL_SQL_STATE_SKIPPED,
		admin.InitialFailed:    wire.InitialSQLState_INITIAL_SQL_STATE_FAILED,
	}
	return &wire.InitialSQLReply{State: states[run.State], Attempt: run.Attempt, Failure: run.Failure}
}
