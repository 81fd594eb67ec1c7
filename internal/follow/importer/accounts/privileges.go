// SPDX-License-Identifier: Apache-2.0

package accounts

import (
	"slices"
	"strings"
)

// Importable are the global privileges that an account keeps. With the others, a client could write to a replica, avoid
// the binlog, or change what the operator manages.
const Importable = "SELECT, INSERT, UPDATE, DELETE, CREATE, DROP, RELOAD, PROCESS, REFERENCES, INDEX, ALTER, SHOW DATABASES, " +
	"CREATE TEMPORARY TABLES, LOCK TABLES, EXECUTE, REPLICATION SLAVE, REPLICATION CLIENT, CREATE VIEW, SHOW VIEW, " +
	"CREATE ROUTINE, ALTER ROUTINE, CREATE USER, EVENT, TRIGGER, CREATE TABLESPACE, CREATE ROLE, DROP ROLE, " +
	"APPLICATION_PASSWORD_ADMIN, FLUSH_TABLES, FLUSH_STATUS, ROLE_ADMIN, SHOW_ROUTINE, XA_RECOVER_ADMIN"

const all = "ALL PRIVILEGES"

// Privileges are global privileges.
type Privileges []string

// Global returns the global privileges in lines of SHOW GRANTS.
func Global(lines ...string) (privileges Privileges) {
	for _, line := range lines {
		list, _, global := strings.Cut(line, " ON *.* TO ")
		if list, grants := strings.CutPrefix(list, "GRANT "); global && grants && !strings.ContainsAny(list, "`'") {
			privileges = append(privileges, split(list)...)
		}
	}
	return privileges
}

func split(list string) Privileges { return strings.Split(strings.ReplaceAll(list, ", ", ","), ",") }

// Has reports whether any of the named privileges is held.
func (p Privileges) Has(names ...string) bool {
	return slices.ContainsFunc(p, func(held string) bool { return held == all || slices.Contains(names, held) })
}

// LosesPrivileges reports whether the account has a privilege that is not imported.
func (a Account) LosesPrivileges() bool {
	return slices.ContainsFunc(Global(a.Grants...), func(name string) bool { return name != "USAGE" && !split(Importable).Has(name) })
}

func (a Account) grantStatements() (statements []string) {
	const option = " WITH GRANT OPTION"
	for _, line := range a.Grants {
		global := Global(line)
		kept := slices.DeleteFunc(split(Importable), func(name string) bool { return !global.Has(name) })
		switch {
		case len(kept) > 0:
			statements = append(statements, "GRANT "+strings.Join(kept, ", ")+" ON *.* TO "+a.String()+
				line[len(strings.TrimSuffix(line, option)):])
		case len(global) == 0 && !strings.HasPrefix(line, "GRANT PROXY ") && !strings.HasPrefix(line, "GRANT `"):
			statements = append(statements, line)
		}
	}
	return append(statements, a.roleStatements()...)
}

func (a Account) roleStatements() (statements []string) {
	var defaults []string
	for _, role := range a.Roles {
		statement := "GRANT " + role.Name + " TO " + a.String()
		if role.Admin {
			statement += " WITH ADMIN OPTION"
		}
		if statements = append(statements, statement); role.Default {
			defaults = append(defaults, role.Name)
		}
	}
	if len(defaults) == 0 {
		return statements
	}
	return append(statements, "SET DEFAULT ROLE "+strings.Join(defaults, ", ")+" TO "+a.String())
}

// isCovered reports whether one of some statements does everything that a statement does.
func isCovered(statement string, by []string) bool {
	parse := func(text string) (privileges Privileges, rest string, simple bool) {
		list, rest, onObject := strings.Cut(text, " ON ")
		list, grants := strings.CutPrefix(list, "GRANT ")
		return split(list), rest, grants && onObject && !strings.ContainsAny(list, "(`")
	}
	needed, object, simple := parse(statement)
	return slices.Contains(by, statement) || simple && slices.ContainsFunc(by, func(other string) bool {
		held, on, simple := parse(other)
		return simple && on == object && !slices.ContainsFunc(needed, func(name string) bool { return !held.Has(name) })
	})
}
