// SPDX-License-Identifier: Apache-2.0

package grants

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
)

const (
	// all stands for every privilege of a database or a table.
	all = "ALL"
	// ReplicationSlave allows reading the binlog, and acknowledging commits (ADR 0034).
	ReplicationSlave = "REPLICATION SLAVE"
)

// Grant is an entry of a MySQLUser's spec.grants. Database and Table are literal.
type Grant struct {
	Privileges []string `json:"privileges"`
	Database   string   `json:"database,omitempty"`
	Table      string   `json:"table,omitempty"`
	Pattern    Pattern  `json:"pattern,omitempty"`
}

// Normalize returns the privilege that is granted for a name in a spec.
func Normalize(name string) string {
	switch name = strings.Join(strings.Fields(strings.ToUpper(name)), " "); name {
	case "ALL PRIVILEGES":
		return all
	case "RELOAD": // clients ask for it to lock tables, but it can also delete the binlogs and the relay logs
		return "FLUSH_TABLES"
	}
	return name
}

func (g Grant) isGlobal() bool { return g.Database == "" && g.Pattern == "" }

// allowed returns the privileges that can be granted at the level of g. This is an allowlist, because administrative
// privileges bypass read_only, offline_mode or the binlog, and each MySQL release adds more of them. So does any
// privilege to write that covers the grant tables.
func (g Grant) allowed() []string {
	onTable := []string{
		all, "SELECT", "INSERT", "UPDATE", "DELETE", "CREATE", "DROP", "REFERENCES", "INDEX", "ALTER", "CREATE VIEW", "SHOW VIEW", "TRIGGER",
	}
	switch {
	case g.isGlobal():
		return []string{"SELECT", "SHOW VIEW", "SHOW_ROUTINE", "SHOW DATABASES", "PROCESS", "REPLICATION CLIENT", ReplicationSlave, "FLUSH_TABLES"}
	case g.Database == "sys" && g.Table == "":
		return []string{"SELECT", "SHOW VIEW", "EXECUTE"} // its views call functions, which run with the caller's privileges
	case IsSystemSchema(g.Database):
		return []string{"SELECT"}
	case g.Table == "":
		return append(onTable, "CREATE TEMPORARY TABLES", "LOCK TABLES", "EXECUTE", "CREATE ROUTINE", "ALTER ROUTINE", "EVENT")
	}
	return onTable
}

// names returns the privileges with ALL spelled out.
func (g Grant) names() []string {
	if slices.Contains(g.Privileges, all) {
		return slices.DeleteFunc(g.allowed(), func(name string) bool { return name == all })
	}
	return g.Privileges
}

// Check returns why a grant is not allowed, or nil.
func (g Grant) Check() error { return cmp.Or(g.CheckTarget(), g.CheckPrivileges()) }

// CheckTarget returns why nothing can be granted on the target of g, or nil.
func (g Grant) CheckTarget() error {
	switch {
	case g.Pattern != "" && g.Database+g.Table != "":
		return errors.New("databasePattern cannot be combined with database or table; use separate grants")
	case g.Pattern != "":
		return g.Pattern.check()
	case strings.EqualFold(g.Database, "information_schema"):
		return errors.New("every account can read information_schema; remove this grant")
	case strings.Contains(g.Database, "%"):
		return fmt.Errorf("database name %q contains %%; use databasePattern to select several databases", g.Database)
	case g.Database+g.Table == "" || slices.Contains(systemSchemas(), g.Database):
		return nil
	}
	return CheckDatabase(g.Database)
}

// CheckPrivileges returns why one of the privileges cannot be granted on the target of g, or nil.
func (g Grant) CheckPrivileges() error {
	for _, name := range g.Privileges {
		if slices.Contains(g.allowed(), name) {
			continue
		}
		remedy := ""
		switch onDatabase := slices.Contains(Grant{Database: "d"}.allowed(), name); {
		case onDatabase && g.isGlobal():
			remedy = "set database or databasePattern, or "
		case onDatabase && !IsSystemSchema(g.Database):
			remedy = "list it in a grant without table, or "
		case slices.Contains(Grant{}.allowed(), name):
			remedy = "list it in a grant without database, or "
		}
		return fmt.Errorf("privilege %q is not allowed here; %suse %s", name, remedy, strings.Join(g.allowed(), ", "))
	}
	return nil
}

func systemSchemas() []string {
	return []string{"mysql", "sys", "information_schema", "performance_schema"}
}

// IsSystemSchema reports whether a name can refer to one of MySQL's own schemas.
func IsSystemSchema(name string) bool {
	return slices.Contains(systemSchemas(), strings.ToLower(strings.TrimSpace(name)))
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
	if IsSystemSchema(name) {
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
