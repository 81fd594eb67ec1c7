// SPDX-License-Identifier: Apache-2.0

package events

import mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"

// InitialSQLCompleted is recorded when all files of spec.initialSQL have run.
func InitialSQLCompleted() Event {
	return normal(mysqlv1.ReasonInitialSQLCompleted, "RunInitialSQL", "Ran the initial SQL")
}

// InitialSQLSkipped is recorded when spec.initialSQL does not find an empty database.
func InitialSQLSkipped() Event {
	return normal(mysqlv1.ReasonInitialSQLSkipped, "RunInitialSQL", "Skipped the initial SQL, which runs only in an empty database")
}

// InitialSQLFailed is recorded when spec.initialSQL has failed or was interrupted.
func InitialSQLFailed(cause string) Event {
	return warning(mysqlv1.ReasonInitialSQLFailed, "RunInitialSQL", "The initial SQL failed: %s", cause)
}
