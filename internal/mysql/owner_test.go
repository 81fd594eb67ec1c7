// SPDX-License-Identifier: Apache-2.0

package mysql

import (
	"database/sql"
	"strings"
	"testing"
	"time"

	driver "github.com/go-sql-driver/mysql"

	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

// A password that was changed with SQL persists until the Secret changes. On MySQL 8.4 the application may support
// only mysql_native_password, so the plugin must not change.
func TestSetOwnerKeepsPasswordUntilSecretChanges(t *testing.T) {
	server := mysqld.StartBare(t, "--server-id=1", "--loose-mysql-native-password=ON")
	s, err := Open(Config{Socket: server.Socket, User: "root", Prefix: "keelson_"})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = s.Close() }()
	set := func(secret string, want bool) {
		t.Helper()
		a := Accounts{Owner: "app", OwnerPassword: secret, SecretUser: "keelson_secret"}
		if changed, err := s.SetOwner(t.Context(), a); err != nil || changed != want {
			t.Errorf("SetOwner(%s) = %v, %v, want %v", secret, changed, err, want)
		}
	}
	var plugins string
	if err := s.db.QueryRowContext(t.Context(), `SELECT GROUP_CONCAT(PLUGIN_NAME) FROM information_schema.PLUGINS
		WHERE PLUGIN_STATUS = 'ACTIVE' AND PLUGIN_NAME IN ('caching_sha2_password', 'mysql_native_password')`).Scan(&plugins); err != nil {
		t.Fatal(err)
	}
	for plugin := range strings.SplitSeq(plugins, ",") {
		t.Run(plugin, func(t *testing.T) {
			for _, statement := range []string{
				"DROP USER IF EXISTS app, keelson_secret@localhost", "CREATE USER app IDENTIFIED WITH " + plugin + " BY 'by SQL'",
			} {
				if err := s.exec(t.Context(), "prepare", statement); err != nil {
					t.Fatal(err)
				}
			}
			set("old", false)
			set("old", true) // as in the earlier release
			wantLogin(t, server.Socket, "old")
			if err := s.exec(t.Context(), "change", "ALTER USER app IDENTIFIED WITH "+plugin+" BY 'by SQL'"); err != nil {
				t.Fatal(err)
			}
			set("old", false)
			wantLogin(t, server.Socket, "by SQL")
			set("new", true)
			set("new", false)
			for mounted, want := range map[time.Time]bool{time.Unix(1, 0): false, time.Unix(1<<40, 0): true} {
				a := Accounts{Owner: "app", OwnerPassword: "old", SecretUser: "keelson_secret", Mounted: mounted}
				if changed, err := s.SetOwner(t.Context(), a); err != nil || changed != want {
					t.Errorf("SetOwner() of a Secret that came at %s = %v, %v", mounted, changed, err)
				}
				a.OwnerPassword, a.Mounted = "new", time.Time{}
				if _, err := s.SetOwner(t.Context(), a); err != nil {
					t.Fatal(err)
				}
			}
			wantLogin(t, server.Socket, "new")
			var now string
			if err := s.db.QueryRowContext(t.Context(), `SELECT plugin FROM mysql.user WHERE User = 'app'`).Scan(&now); err != nil || now != plugin {
				t.Errorf("it logs in by %s, %v", now, err)
			}
		})
	}
}

// MySQL refuses every login with a longer password, whatever is stored; see naming.MaxPassword.
func TestLongestPassword(t *testing.T) {
	server := mysqld.StartBare(t, "--server-id=1")
	s, err := Open(Config{Socket: server.Socket, User: "root", Prefix: "keelson_"})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = s.Close() }()
	longest := strings.Repeat("x", 256)
	if err := s.exec(t.Context(), "make account", "CREATE USER app "+identified(longest)); err != nil {
		t.Fatal(err)
	}
	wantLogin(t, server.Socket, longest)
	if err := s.exec(t.Context(), "change", "ALTER USER app "+identified(longest+"x")); err != nil {
		t.Fatal(err)
	}
	if login(t, server.Socket, longest+"x") == nil {
		t.Error("a longer one works")
	}
}

// wantLogin logs in as the application.
func wantLogin(t *testing.T, socket, password string) {
	t.Helper()
	if err := login(t, socket, password); err != nil {
		t.Errorf("%q is refused: %v", password, err)
	}
}

func login(t *testing.T, socket, password string) error {
	t.Helper()
	config := driver.NewConfig()
	config.Net, config.Addr, config.User, config.Passwd = "unix", socket, "app", password
	connector, err := driver.NewConnector(config)
	if err != nil {
		t.Fatal(err)
	}
	app := sql.OpenDB(connector)
	defer func() { _ = app.Close() }()
	return app.PingContext(t.Context())
}
