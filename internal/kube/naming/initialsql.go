// SPDX-License-Identifier: Apache-2.0

package naming

// OwnerInitialSQL owns the condition InitialSQLApplied of a cluster.
const OwnerInitialSQL = "mysql-operator/initial-sql"
