// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
)

// accountsQuery reads each grant table once. A subquery for each account would take quadratic time.
const accountsQuery = `WITH
	granted AS (SELECT User, Host, MAX(LOCATE('%', Db) > 0 OR LOCATE('\\', Db) > 0) AS pattern FROM mysql.db GROUP BY User, Host),
	proxies AS (SELECT DISTINCT User, Host FROM mysql.proxies_priv WHERE Proxied_user <> ''),
	roles AS (SELECT DISTINCT FROM_USER AS User, FROM_HOST AS Host FROM mysql.role_edges),
	members AS (SELECT DISTINCT TO_USER AS User, TO_HOST AS Host FROM mysql.role_edges WHERE FROM_HOST <> '` + mysql.BinlogRoleHost + `'),
	defaults AS (SELECT DISTINCT USER AS User, HOST AS Host FROM mysql.default_roles)
	SELECT u.User, u.Host, u.plugin, u.account_locked = 'Y',
		IF(u.password_lifetime IS NULL AND u.password_expired = 'N' AND u.plugin LIKE '%password',
			COALESCE(UNIX_TIMESTAMP() - UNIX_TIMESTAMP(u.password_last_changed), 0), 0),
		u.ssl_cipher, COALESCE(granted.pattern, 0), proxies.User IS NOT NULL,
		members.User IS NOT NULL AND defaults.User IS NULL AND granted.User IS NULL
	FROM mysql.user u LEFT JOIN granted USING (User, Host) LEFT JOIN proxies USING (User, Host) LEFT JOIN roles USING (User, Host)
		LEFT JOIN members USING (User, Host) LEFT JOIN defaults USING (User, Host)
	WHERE u.account_locked = 'N' OR roles.User IS NOT NULL ORDER BY u.User, u.Host`

// checkLogins returns the users' accounts, and what is wrong with a value for init_connect.
func checkLogins(ctx context.Context, conn *sql.Conn, initConnect string) (*wire.LoginsReply, error) {
	reply := &wire.LoginsReply{}
	own := []string{naming.AccountManager, naming.AccountShell, naming.AccountShellReader, naming.AccountLoader}
	var user, host string
	var a wire.LoginAccount
	columns := []any{&user, &host, &a.Plugin, &a.Locked, &a.PasswordAgeSeconds, &a.Cipher, &a.PatternGrant, &a.Proxy, &a.OnlyRoles}
	err := eachRow(ctx, conn, accountsQuery, columns, func() {
		if !strings.HasPrefix(user, naming.AccountPrefix) && !slices.Contains(own, user) {
			reply.Accounts = append(reply.Accounts, &wire.LoginAccount{
				Name: mysql.Quote(user) + "@" + mysql.Quote(host), Plugin: a.GetPlugin(), Locked: a.GetLocked(), Cipher: shorten(a.GetCipher()),
				PasswordAgeSeconds: a.GetPasswordAgeSeconds(), PatternGrant: a.GetPatternGrant(), Proxy: a.GetProxy(), OnlyRoles: a.GetOnlyRoles(),
			})
		}
	})
	if err != nil {
		return nil, fmt.Errorf("list accounts: %w", err)
	}
	if reply.InitConnectError, err = prepareAll(ctx, conn, initConnect); err != nil {
		return nil, fmt.Errorf("check init_connect: %w", err)
	}
	return reply, nil
}

// Errors with which a statement would fail in every session.
const (
	erUnknownDatabase = 1049
	erUnknownColumn   = 1054
	erSyntax          = 1064
	erUnknownTable    = 1146
	erUnknownVariable = 1193
	erUnknownRoutine  = 1305
)

// splitStatements splits a text after each semicolon that is in no string, name or comment. It omits empty statements.
func splitStatements(text string, mode lexer.Mode) (statements []string) {
	for l := lexer.New(text, mode); text != ""; text = l.Rest() {
		empty := true
		for t := l.NextSQL(); t.Kind != lexer.End && !t.Is(";"); t = l.NextSQL() {
			empty = false
		}
		if !empty {
			statements = append(statements, strings.TrimSuffix(text, l.Rest()))
		}
	}
	return statements
}

// prepareAll prepares statements without executing them, and returns the first error that each client would get too.
func prepareAll(ctx context.Context, conn *sql.Conn, statements string) (refusal string, err error) {
	certain := []uint16{erSyntax, erUnknownVariable}
	if !strings.Contains(strings.ToUpper(statements), "CREATE") { // otherwise a statement may use what an earlier one creates
		certain = append(certain, erUnknownDatabase, erUnknownColumn, erUnknownTable, erUnknownRoutine)
	}
	// A read-only session cannot even prepare a write. Clients run init_connect in the global mode.
	if _, err := conn.ExecContext(ctx, `SET SESSION transaction_read_only = 0, sql_mode = @@GLOBAL.sql_mode`); err != nil {
		return "", err
	}
	var mode string
	if err := conn.QueryRowContext(ctx, `SELECT @@SESSION.sql_mode`).Scan(&mode); err != nil {
		return "", err
	}
	for _, text := range splitStatements(statements, lexer.ParseMode(mode)) {
		prepared, err := conn.PrepareContext(ctx, text)
		switch {
		case err == nil:
			_ = prepared.Close() //nolint:sqlclosecheck // it is never used
		case slices.Contains(certain, mysql.ErrorNumber(err)):
			if lexer.ParseMode(mode) != lexer.ParseMode("") {
				return shorten(err.Error()) + " (in the current sql_mode; if you also change that, do it in an earlier edit)", nil
			}
			return shorten(err.Error()), nil
		case isInconclusive(err):
			return "", err
		}
	}
	return "", nil
}
