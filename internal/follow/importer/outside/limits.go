// SPDX-License-Identifier: Apache-2.0

package outside

import (
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/check"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

// Differences returns what the user must accept for a logical copy of some columns.
func Differences(limits []tables.Limit) []check.Difference {
	differences := make([]check.Difference, len(limits))
	for i, l := range limits {
		differences[i] = check.LogicalLimit(l.Table.Database, l.Table.Table, l.Column, string(l.Cause))
	}
	return differences
}
