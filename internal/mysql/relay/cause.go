// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"fmt"

	"github.com/keelson-dev/mysql-operator/internal/mysql/protocol"
	"github.com/keelson-dev/mysql-operator/internal/mysql/sessions"
)

// Cause says why a session was closed instead of moved. It is a label of a metric.
type Cause string //nolint:errname // it is mainly a label

// The causes.
//
//nolint:errname // they are mainly labels
const (
	// CauseFailure is a server that has failed, and CauseDeadline a statement or transaction that outlasted the drain.
	CauseFailure  Cause = "failure"
	CauseDeadline Cause = "deadline"
	CauseNoTarget Cause = "no_target"
	// CauseUnknown means that the state could not be read, and CauseRestore that the new server did not accept it.
	CauseUnknown Cause = "unknown_state"
	CauseRestore Cause = "restore"
	// CauseBehind is a new server that lacks transactions of the old one, and CauseStopping the end of the relay.
	CauseBehind   Cause = "behind"
	CauseStopping Cause = "stopping"
	// CauseLogin is an account that the relay cannot log in to again.
	CauseLogin           Cause = "login"
	CauseLock            Cause = "lock"
	CauseTemporaryTable  Cause = "temporary_table"
	CauseStatement       Cause = "prepared_statement"
	CauseCursor          Cause = "cursor"
	CauseResourceGroup   Cause = "resource_group"
	CauseUserVariable    Cause = "user_variable"
	CauseConnectionID    Cause = "connection_id"
	CauseRandomSeed      Cause = "random_seed"
	CauseReplication     Cause = "replication"
	CausePreviousResults Cause = "previous_statement"
)

// Causes returns the labels of all causes.
func Causes() (labels []string) {
	for _, c := range []Cause{
		CauseFailure, CauseDeadline, CauseNoTarget, CauseUnknown, CauseRestore, CauseBehind, CauseStopping, CauseLogin, CauseLock,
		CauseTemporaryTable, CauseStatement, CauseCursor, CauseResourceGroup, CauseUserVariable, CauseConnectionID, CauseRandomSeed,
		CauseReplication, CausePreviousResults,
	} {
		labels = append(labels, string(c))
	}
	return labels
}

func (c Cause) Error() string {
	if c == CauseStopping {
		return "the router is stopping"
	}
	return "the router could not move this session to another server (" + string(c) + ")"
}

// obstacle returns what keeps a session outside a transaction from moving, or "".
func obstacle(s *sessions.State) Cause {
	switch {
	case s.Locks:
		return CauseLock
	case s.TemporaryTables:
		return CauseTemporaryTable
	case s.NamedStatements:
		return CauseStatement
	case s.ResourceGroup:
		return CauseResourceGroup
	case !hasPlainNames(s.UserVariables):
		return CauseUserVariable
	}
	return ""
}

// The errors of MySQL that the relay sends or looks for.
const (
	errorTooManyConnections = 1040
	errorBadHandshake       = 1043
	errorShutdown           = 1053
	errorTooLarge           = 1153
	errorTimeout            = 1159
	errorTooManyOfUser      = 1203
	errorUserLimit          = 1226
	errorOffline            = 3032
)

// refusal returns an error with the SQLSTATE of a broken connection, on which a pool discards it.
func refusal(number uint16, format string, args ...any) protocol.ServerError {
	return protocol.ServerError{Number: number, State: "08S01", Message: fmt.Sprintf(format, args...)}
}
