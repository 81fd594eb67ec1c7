// SPDX-License-Identifier: Apache-2.0

package mysqld

import (
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

// Dialect returns a statement as the mysqld under test spells it. MySQL 8.0 has only the old names of some statements.
func Dialect(t *testing.T, statement string) string {
	t.Helper()
	old := strings.NewReplacer("SHOW BINARY LOG STATUS", "SHOW MASTER STATUS", "RESET BINARY LOGS AND GTIDS", "RESET MASTER").
		Replace(statement)
	if old != statement && Version(t).Series() == version.Series80 {
		return old
	}
	return statement
}
