// SPDX-License-Identifier: Apache-2.0

package check

// LogicalLimit is the difference for a column that a logical copy does not reproduce.
func LogicalLimit(database, table, column, cause string) Difference {
	return Difference{
		Object: []string{database, table, column}, Cause: cause,
		Remedy: "import with the method Clone from a replica that has the cluster's MySQL version",
	}
}
