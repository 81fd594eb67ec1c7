// SPDX-License-Identifier: Apache-2.0

package imported

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"

	mysqldriver "github.com/go-sql-driver/mysql"

	"github.com/keelson-dev/mysql-operator/internal/follow/importer/accounts"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
	"github.com/keelson-dev/mysql-operator/internal/mysql/timezone"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

const importer = "'" + naming.AccountImporter + "'@'%'"

// CreateImporter creates naming.AccountImporter. Without CONNECTION_ADMIN, it can write only to the open primary.
func CreateImporter(ctx context.Context, db tables.Querier, server version.MySQL, password string) error {
	definers := "SET_ANY_DEFINER, ALLOW_NONEXISTENT_DEFINER"
	if server.Series() == version.Series80 {
		definers = "SET_USER_ID"
	}
	return tables.Exec(ctx, db, "CREATE USER "+importer+" "+mysql.IdentifiedBy("", password)+" REQUIRE X509 PASSWORD EXPIRE NEVER",
		"GRANT "+accounts.Importable+", "+definers+" ON *.* TO "+importer+" WITH GRANT OPTION")
}

// Release removes what only the import needed.
func Release(ctx context.Context, db tables.Querier) error {
	return tables.Exec(ctx, db, "DROP TABLE IF EXISTS "+originTable, "DROP USER IF EXISTS "+importer)
}

// IsReleased reports whether Release has finished.
func IsReleased(ctx context.Context, db tables.Querier) (bool, error) {
	rows, err := tables.Query(ctx, db, "SELECT 1 FROM mysql.user WHERE User = ?", naming.AccountImporter)
	return err == nil && len(rows) == 0, err
}

// IsRefusal reports whether the server has rejected a statement, and would do so again.
func IsRefusal(err error) bool {
	const diskFull, connections, shutdown, tableFull, readOnly, interrupted, readOnlySession, offline = 1021, 1040, 1053, 1114, 1290, 1317, 1792, 3032
	_, answered := errors.AsType[*mysqldriver.MySQLError](err)
	return answered && !tables.IsLockConflict(err) &&
		!tables.IsError(err, diskFull, connections, shutdown, tableFull, readOnly, interrupted, readOnlySession, offline)
}

// ApplyAccounts runs statements, and returns a warning for each that is refused. The source keeps grants on tables that
// no longer exist, for example.
func ApplyAccounts(ctx context.Context, db tables.Querier, statements []accounts.Statement) (warnings []string, _ error) {
	for _, s := range statements {
		err := tables.Exec(ctx, db, s.Text)
		if IsRefusal(err) {
			cause, _, _ := strings.Cut(err.Error(), " near '") // a syntax error would quote the hash
			warnings = append(warnings, fmt.Sprintf("the import could not %s: %s", s.Summary, cause))
		} else if err != nil {
			return nil, fmt.Errorf("import the accounts: %w", err)
		}
	}
	return warnings, nil
}

// InSession runs statements whose settings must not return to the pool.
func InSession(ctx context.Context, db *sql.DB, statements ...string) error {
	conn, err := db.Conn(ctx)
	if err != nil {
		return err
	}
	defer tables.Discard(conn)
	return tables.Exec(ctx, conn, statements...)
}

// SetEvent enables or disables an event as its Enabled field says, and keeps its definer and settings.
func SetEvent(ctx context.Context, db *sql.DB, database string, event tables.Program) error {
	statement := event.Enable()
	if !event.Enabled {
		statement = strings.TrimSuffix(statement, "ENABLE") + "DISABLE"
	}
	if err := InSession(ctx, db, "USE "+identifier.Quote(database), InZone(event, timezone.System).Session, statement); err != nil {
		return fmt.Errorf("set the state of event %s: %w", tables.Name{Database: database, Table: event.Name}, err)
	}
	return nil
}
