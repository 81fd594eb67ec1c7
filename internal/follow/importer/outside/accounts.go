// SPDX-License-Identifier: Apache-2.0

package outside

import (
	"context"
	"fmt"

	"github.com/keelson-dev/mysql-operator/internal/follow/importer/accounts"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

const listAccounts = `SELECT User, Host, plugin, HEX(authentication_string), account_locked = 'Y',
	0 /*!80014 OR User_attributes->'$.additional_password' IS NOT NULL */,
	CONCAT('REQUIRE ', CASE ssl_type WHEN '' THEN 'NONE' WHEN 'ANY' THEN 'SSL' WHEN 'X509' THEN 'X509' ELSE CONCAT_WS(' ',
			IF(ssl_cipher = '', NULL, CONCAT('CIPHER ', QUOTE(ssl_cipher))),
			IF(x509_issuer = '', NULL, CONCAT('ISSUER ', QUOTE(x509_issuer))),
			IF(x509_subject = '', NULL, CONCAT('SUBJECT ', QUOTE(x509_subject)))) END,
		' WITH MAX_QUERIES_PER_HOUR ', max_questions, ' MAX_UPDATES_PER_HOUR ', max_updates,
		' MAX_CONNECTIONS_PER_HOUR ', max_connections, ' MAX_USER_CONNECTIONS ', max_user_connections,
		' PASSWORD EXPIRE', CASE WHEN password_expired = 'Y' THEN '' WHEN password_lifetime IS NULL THEN ' DEFAULT'
			WHEN password_lifetime = 0 THEN ' NEVER' ELSE CONCAT(' INTERVAL ', password_lifetime, ' DAY') END)
	FROM mysql.user ORDER BY User, Host`

const listRoles = `SELECT TO_USER, TO_HOST, FROM_USER, FROM_HOST, WITH_ADMIN_OPTION = 'Y', d.USER IS NOT NULL
	FROM mysql.role_edges LEFT JOIN mysql.default_roles d
		ON (d.USER, d.HOST, DEFAULT_ROLE_USER, DEFAULT_ROLE_HOST) = (TO_USER, TO_HOST, FROM_USER, FROM_HOST) ORDER BY 3, 4`

// Accounts returns the accounts to import.
func (s *Server) Accounts(ctx context.Context) (list []accounts.Account, _ error) {
	const notLoaded = 1141 // the server ignores the row, or the account has just been dropped
	roles, err := s.roles(ctx)
	if err != nil {
		return nil, fmt.Errorf("list the source's roles: %w", err)
	}
	columns, err := s.grantedColumns(ctx)
	if err != nil {
		return nil, fmt.Errorf("list the source's column privileges: %w", err)
	}
	rows, err := tables.Query(ctx, s.DB, listAccounts)
	if err != nil {
		return nil, fmt.Errorf("list the source's accounts: %w", err)
	}
	for _, row := range rows {
		if accounts.Omitted(row[0]) {
			continue
		}
		a := accounts.Account{
			User: row[0], Host: row[1], Plugin: row[2], Hash: row[3], Locked: row[4] == "1", HasSecondPassword: row[5] == "1",
			Options: row[6], Roles: roles[accounts.Name(row[0], row[1])],
		}
		if a.Grants, err = Column(ctx, s.DB, "SHOW GRANTS FOR "+a.String()); err == nil {
			list = append(list, a.WithQuotedGrants(columns[a.String()]).WithoutLoginOf(s.Login.User))
		} else if !tables.IsError(err, notLoaded) {
			return nil, fmt.Errorf("read the grants of %s: %w", a, err)
		}
	}
	return list, nil
}

func (s *Server) roles(ctx context.Context) (map[string][]accounts.Role, error) {
	rows, err := tables.Query(ctx, s.DB, listRoles)
	if tables.IsError(err, errorNoSuchTable) { // MySQL 5.7
		err = nil
	}
	roles := map[string][]accounts.Role{}
	for _, row := range rows {
		if holder := accounts.Name(row[0], row[1]); !accounts.Omitted(row[2]) {
			roles[holder] = append(roles[holder], accounts.Role{Name: accounts.Name(row[2], row[3]), Admin: row[4] == "1", Default: row[5] == "1"})
		}
	}
	return roles, err
}

func (s *Server) grantedColumns(ctx context.Context) (map[string][]string, error) {
	rows, err := tables.Query(ctx, s.DB, "SELECT User, Host, Column_name FROM mysql.columns_priv")
	columns := map[string][]string{}
	for _, row := range rows {
		holder := accounts.Name(row[0], row[1])
		columns[holder] = append(columns[holder], row[2])
	}
	return columns, err
}
