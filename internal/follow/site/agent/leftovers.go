// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"context"
	"strings"
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

const leftoverInterval = 30 * time.Second

// readStaged returns the databases that naming.StagingPrefix can have named, without the suffixes of their attempts.
func readStaged(ctx context.Context, db tables.Querier) (prefixes []string, _ error) {
	rows, err := tables.Query(ctx, db, `SELECT DISTINCT LEFT(SCHEMA_NAME, ?) FROM information_schema.SCHEMATA WHERE SCHEMA_NAME REGEXP ?`,
		len(naming.StagingPrefix("")), "^"+naming.StagingDatabases+"[0-9a-f]{8}"+attemptSuffix)
	for _, row := range rows {
		prefixes = append(prefixes, row[0])
	}
	return prefixes, err
}

const attemptSuffix = "(_[0-9]+_[0-9]+)?$"

// lookUp describes the objects that a name in status.sites.unfinished stands for.
func lookUp(ctx context.Context, db tables.Querier, name string) (found []string, _ error) {
	ctx, cancel := context.WithTimeout(ctx, tables.StallTimeout) // the search for an index reads the whole data dictionary
	defer cancel()
	what := "unverified index " + identifier.Quote(name) + " on "
	statement := `SELECT DISTINCT TABLE_SCHEMA, TABLE_NAME FROM information_schema.STATISTICS WHERE INDEX_NAME = ?`
	if strings.HasPrefix(name, naming.StagingDatabases) {
		what, name = "staging database ", "^"+name+attemptSuffix
		statement = `SELECT SCHEMA_NAME FROM information_schema.SCHEMATA WHERE SCHEMA_NAME REGEXP ?`
	}
	rows, err := tables.Query(ctx, db, statement+` ORDER BY 1`, name)
	for _, row := range rows {
		found = append(found, what+identifier.Quote(row...))
	}
	return found, err
}

func (a *Agent) findLeftovers(ctx context.Context) {
	r, db := a.lastRequest(), a.primary.Pool()
	if r.State.Role != mysqlv1.SitePrimary || db == nil {
		return
	}
	found := map[string][]string{}
	for _, name := range r.Unfinished {
		var err error
		if found[name], err = lookUp(ctx, db, name); err != nil {
			a.Log.Error(err, "Failed to look for what the other site has left unfinished")
			return
		}
	}
	a.locked(func() {
		if a.request.State.Role == mysqlv1.SitePrimary {
			a.leftovers = found
		}
	})
}
