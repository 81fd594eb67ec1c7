// SPDX-License-Identifier: Apache-2.0

package admin

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/accounts/grants"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
	"github.com/keelson-dev/mysql-operator/internal/mysql/resultset"
)

// writers returns the derived table w of the grants with which an account can put rows into a database. Its column
// pattern is in lower case and for LIKE. It omits the operator's accounts, except those of initial SQL.
func (s *Session) writers() string {
	const literal = `REPLACE(REPLACE(REPLACE(Db, '\\', ''), '_', '\\_'), '%', '\\%')`
	pattern := "Db"
	if s.server.PartialRevokes {
		pattern = literal
	}
	return `(SELECT User, Host, LOWER(CONVERT(pattern USING utf8mb4)) COLLATE utf8mb4_bin AS pattern FROM (
		SELECT User, Host, ` + pattern + ` AS pattern FROM mysql.db WHERE 'Y' IN (Create_priv, Insert_priv, Update_priv)
		UNION ALL SELECT User, Host, ` + literal + ` FROM mysql.tables_priv
			WHERE FIND_IN_SET('Create', Table_priv) OR CONCAT(Table_priv, Column_priv) REGEXP 'Insert|Update'
		) g WHERE User NOT LIKE 'keelson%' OR User LIKE 'keelson-init-%') w`
}

// checkNoWriter returns a *TakenError if an account of someone else may write to a database of this name.
func (s *Session) checkNoWriter(ctx context.Context, r Requester, name Name) error {
	users, err := s.query(ctx, `SELECT DISTINCT User FROM `+s.writers()+` WHERE LOWER(?) LIKE pattern`, name.Text)
	if err != nil {
		return fmt.Errorf("find the grants on the name: %w", err)
	}
	rows, err := s.queryOwners(ctx, `SELECT name FROM `+owners+` WHERE kind = 'user' AND namespace = ?`, r.Namespace)
	own := slices.Concat(rows...)
	if err == nil && slices.ContainsFunc(users, func(row []string) bool { return !slices.Contains(own, row[0]) }) {
		return &TakenError{Name: name, Granted: true}
	}
	return err
}

// overlaps returns the first databases of tenants to which others may write: name, namespace, user and host.
func (s *Session) overlaps(ctx context.Context, condition string) ([][]string, error) {
	return s.queryOwners(ctx, `SELECT DISTINCT d.name, d.namespace, User, Host FROM `+s.writers()+`
		STRAIGHT_JOIN `+owners+` d ON d.kind = 'database' AND LOWER(d.name) COLLATE utf8mb4_bin LIKE pattern
		WHERE `+condition+` AND NOT EXISTS (SELECT 1 FROM `+owners+` u WHERE u.kind = 'user' AND u.namespace = d.namespace
			AND User = CONVERT(u.name USING utf8mb3) COLLATE utf8mb3_bin)
		ORDER BY 1, 3, 4 LIMIT 10`)
}

// SharedDatabases returns the first databases of other tenants to which an account may write.
func (s *Session) SharedDatabases(ctx context.Context, a Account) (names []string, _ error) {
	rows, err := s.overlaps(ctx, `User = `+mysql.Quote(a.Name)+` AND Host = `+mysql.Quote(a.Host))
	for _, row := range rows {
		names = append(names, row[0])
	}
	return names, err
}

// PatternOverlaps describes the first accounts that may write to another tenant's database without naming it.
func (s *Session) PatternOverlaps(ctx context.Context) (found []string, _ error) {
	// Without the first condition, MySQL would compare every grant with every database.
	rows, err := s.overlaps(ctx, `REPLACE(pattern, '\\_', '') REGEXP '[%_]' AND pattern <> LOWER(d.name) COLLATE utf8mb4_bin`)
	for _, row := range rows {
		found = append(found, fmt.Sprintf("%s to %s of namespace %s", Account{row[2], row[3]}, identifier.Quote(row[0]), row[1]))
	}
	return found, err
}

// ReadTenants returns what a server has recorded for each namespace.
func ReadTenants(ctx context.Context, db resultset.Querier) (map[string]grants.Tenant, error) {
	rows, err := queryIfExists(ctx, db, owners, `SELECT DISTINCT namespace, IF(kind = 'database', name, ''),
		COALESCE(IF(kind = 'user', allowed_grants COLLATE utf8mb4_bin, NULL), 'null') FROM `+owners)
	tenants := map[string]grants.Tenant{}
	for _, row := range rows {
		var allowed []grants.Grant
		if err := json.Unmarshal([]byte(row[2]), &allowed); err != nil {
			return nil, fmt.Errorf("read the allowed grants of namespace %s: %w", row[0], err)
		}
		tenant := tenants[row[0]]
		if tenant.Allowed = append(tenant.Allowed, allowed...); row[1] != "" {
			tenant.Databases = append(tenant.Databases, row[1])
		}
		tenants[row[0]] = tenant
	}
	return tenants, err
}
