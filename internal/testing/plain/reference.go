// SPDX-License-Identifier: Apache-2.0

package plain

import (
	"database/sql"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/go-sql-driver/mysql"

	"github.com/keelson-dev/mysql-operator/internal/mysql/timezone"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

// Intended are the settings with which an instance is meant to answer differently from MySQL's defaults. The reference
// gets them too, so that every remaining difference is a fault.
func Intended() []string {
	return []string{
		// Other engines would lose rows in a clone, and keep rows of discarded transactions.
		"--disabled-storage-engines=MyISAM,MRG_MyISAM,BLACKHOLE,FEDERATED,ARCHIVE,MEMORY,CSV,EXAMPLE",
		// Without NO_ENGINE_SUBSTITUTION, a table of such an engine is created as InnoDB, with a warning.
		"--sql-mode=ONLY_FULL_GROUP_BY,STRICT_TRANS_TABLES,NO_ZERO_IN_DATE,NO_ZERO_DATE,ERROR_FOR_DIVISION_BY_ZERO",
		// MySQL 9.7.4 would leave orphans.
		"--loose-innodb-native-foreign-keys=ON",
		// A failover compares GTID sets.
		"--gtid-mode=ON", "--enforce-gtid-consistency=ON",
		// An application may create triggers and functions without SUPER.
		"--log-bin-trust-function-creators=ON",
		// This is MySQL's default, which conda-forge's builds change to utf8mb3.
		"--character-set-server=utf8mb4", "--collation-server=utf8mb4_0900_ai_ci",
	}
}

// Reference is a mysqld without a memory limit.
type Reference struct {
	*mysqld.Server
	// Admin has all privileges.
	Admin *sql.DB
}

// StartReference starts a server with MySQL's defaults and these options, in memory if /dev/shm has room.
func StartReference(t *testing.T, options ...string) *Reference {
	t.Helper()
	dir, err := os.MkdirTemp(memoryDir(), "kpl") //nolint:usetesting // the path of a socket may have 107 characters
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	data, socket := "--datadir="+filepath.Join(dir, "data"), filepath.Join(dir, "s")
	mysqld.Initialize(t, "--no-defaults", "--initialize-insecure", data)
	r := &Reference{Server: mysqld.Start(t, socket, append([]string{
		"--no-defaults", data, "--socket=" + socket, "--pid-file=" + filepath.Join(dir, "pid"), "--tmpdir=" + dir,
		"--skip-networking", "--mysqlx=OFF",
	}, options...)...)}
	zones, err := timezone.Statements() // the official image also fills these tables at its first start
	if err != nil {
		t.Fatal(err)
	}
	r.Query(t, "SET sql_log_bin = 0;\n"+strings.Join(zones, ";\n"))
	r.Query(t, "CREATE USER admin@localhost; GRANT ALL ON *.* TO admin@localhost WITH GRANT OPTION")
	r.Admin = Open(t, socket, "admin", "")
	return r
}

// Open connects through a socket as an account without a password.
func Open(t *testing.T, socket, user, database string) *sql.DB {
	t.Helper()
	cfg := mysql.NewConfig()
	cfg.Net, cfg.Addr, cfg.User, cfg.DBName, cfg.Logger = "unix", socket, user, database, &mysql.NopLogger{}
	connector, err := mysql.NewConnector(cfg)
	if err != nil {
		t.Fatal(err)
	}
	db := sql.OpenDB(connector)
	db.SetMaxIdleConns(0)
	t.Cleanup(func() { _ = db.Close() })
	return db
}

// memoryDir returns /dev/shm if it has 4 GiB free, and otherwise "", which means the directory for temporary files.
func memoryDir() string {
	var fs syscall.Statfs_t
	if syscall.Statfs("/dev/shm", &fs) != nil || fs.Bavail < 4<<30/4096 {
		return ""
	}
	return "/dev/shm"
}

// Restarted starts the server again if it has crashed, and reports whether it had.
func (r *Reference) Restarted(t *testing.T) bool {
	t.Helper()
	if r.Admin.PingContext(t.Context()) == nil {
		return false
	}
	r.Stop(t)
	r.Server = r.StartAgain(t)
	return true
}
