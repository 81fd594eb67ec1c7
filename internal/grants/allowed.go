// SPDX-License-Identifier: Apache-2.0

package grants

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// all stands for every privilege of a database or a table.
const all = "ALL"

// Grant is an entry of a MySQLUser's spec.grants. Its names are literal.
type Grant struct {
	Privileges      []string
	Database, Table string
}

// allowed returns the privileges that can be granted at the level of g. This is an allowlist, because administrative
// privileges bypass read_only, offline_mode or the binlog, and each MySQL release adds more of them.
func (g Grant) allowed() []string {
	onTable := []string{
		"SELECT", "INSERT", "UPDATE", "DELETE", "CREATE", "DROP", "REFERENCES", "INDEX", "ALTER", "CREATE VIEW", "SHOW VIEW", "TRIGGER",
	}
	switch {
	case g.Database == "":
		return []string{"PROCESS", "REPLICATION CLIENT", "SHOW DATABASES"}
	case g.Table == "":
		return append(onTable, "CREATE TEMPORARY TABLES", "LOCK TABLES", "EXECUTE", "CREATE ROUTINE", "ALTER ROUTINE", "EVENT")
	}
	return onTable
}

// Check returns why a grant is not allowed, or nil.
func (g Grant) Check() error {
	if g.Database != "" || g.Table != "" {
		if err := CheckDatabase(g.Database); err != nil {
			return err
		}
	}
	for _, name := range g.Privileges {
		if !slices.Contains(g.allowed(), name) && (name != all || g.Database == "") {
			return fmt.Errorf("privilege %q is not allowed here; use %s", name, strings.Join(g.allowed(), ", "))
		}
	}
	return nil
}

// CheckDatabase returns why a database cannot be managed or granted, or nil.
func CheckDatabase(name string) error {
	if name == "" {
		return errors.New("the database name is empty")
	}
	// With partial_revokes a grant is stored unescaped, and would match other databases once that is turned off.
	if strings.Contains(name, "%") {
		return fmt.Errorf("database name %q contains %%, which MySQL can treat as a wildcard; name one database without it", name)
	}
	if slices.Contains([]string{"mysql", "sys", "information_schema", "performance_schema"}, strings.ToLower(strings.TrimSpace(name))) {
		return fmt.Errorf("%q is a MySQL system schema; name an application database", name)
	}
	return nil
}

// CheckUser returns why a user cannot be managed, or nil. owner is the application's account of the cluster.
//
// Names with a space are refused, because the server uses some for its own sessions. A client named
// "unauthenticated user" would keep its session when the primary closes.
func CheckUser(name, owner string) error {
	lower := strings.ToLower(name)
	switch {
	case name == "" || strings.ContainsFunc(name, func(r rune) bool { return r <= ' ' }):
		return fmt.Errorf("user name %q is empty or contains whitespace", name)
	case lower == "root" || lower == "event_scheduler" || strings.HasPrefix(lower, "keelson") || strings.HasPrefix(lower, "mysql."):
		return fmt.Errorf("user name %q is reserved; choose another name", name)
	case name == owner:
		return fmt.Errorf("%q is the application's account, which is managed through the cluster's own Secret; choose another name", name)
	}
	return nil
}
