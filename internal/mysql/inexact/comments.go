// SPDX-License-Identifier: Apache-2.0

package inexact

import (
	"context"

	"github.com/keelson-dev/mysql-operator/internal/mysql/resultset"
)

// EscapedComments returns the database and name of each routine whose COMMENT gains backslashes whenever its creation
// is applied from a binlog. MySQL logs the comment with escapes even in the mode NO_BACKSLASH_ESCAPES.
func EscapedComments(ctx context.Context, db resultset.Querier) ([][]string, error) {
	return resultset.Strings(ctx, db, `SELECT ROUTINE_SCHEMA, ROUTINE_NAME FROM information_schema.ROUTINES
		WHERE FIND_IN_SET('NO_BACKSLASH_ESCAPES', SQL_MODE) AND HEX(ROUTINE_COMMENT) REGEXP '^(..)*(5C|0A|0D|00)'`)
}
