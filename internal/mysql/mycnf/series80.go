// SPDX-License-Identifier: Apache-2.0

package mycnf

import "github.com/keelson-dev/mysql-operator/internal/mysql/version"

// defaults80 returns the settings that later series have built in and MySQL 8.0 lacks.
func defaults80(v version.MySQL) []option {
	if v.Series() != version.Series80 {
		return nil
	}
	return []option{
		// With the default, COMMIT_ORDER, a replica applies in parallel only what the primary committed in parallel.
		{"binlog_transaction_dependency_tracking", "WRITESET"},
	}
}
