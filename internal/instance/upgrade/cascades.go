// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"context"
	"database/sql"
	"fmt"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// cascadesQuery materializes each view once, because the server cannot use an index to join them.
const cascadesQuery = `WITH
	k AS (SELECT DISTINCT CONSTRAINT_SCHEMA s, TABLE_NAME t, CONSTRAINT_NAME n, UNIQUE_CONSTRAINT_SCHEMA ps, REFERENCED_TABLE_NAME pt
		FROM information_schema.REFERENTIAL_CONSTRAINTS WHERE UPDATE_RULE = 'CASCADE'),
	composite AS (SELECT DISTINCT CONSTRAINT_SCHEMA s, CONSTRAINT_NAME n
		FROM information_schema.KEY_COLUMN_USAGE WHERE POSITION_IN_UNIQUE_CONSTRAINT = 2)
	SELECT DISTINCT k.s, k.t FROM k JOIN composite USING (s, n) JOIN k parent ON parent.s = k.ps AND parent.t = k.pt
	ORDER BY 1, 2 LIMIT 100`

// findCascades returns the tables for wire.CallsReply.Cascades.
func findCascades(ctx context.Context, conn *sql.Conn) (found []*wire.TableName, err error) {
	var schema, name string
	err = eachRow(ctx, conn, cascadesQuery, []any{&schema, &name}, func() {
		found = append(found, &wire.TableName{Schema: schema, Name: name})
	})
	if err != nil {
		return nil, fmt.Errorf("search for cascading foreign keys: %w", err)
	}
	return found, nil
}
