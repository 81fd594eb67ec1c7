// SPDX-License-Identifier: Apache-2.0

package grants

import (
	"cmp"
	"slices"
	"strings"
)

// Level is what a privilege applies to.
type Level int

// The levels, in the order in which privileges are revoked. A global privilege comes first, because with
// partial_revokes it changes what REVOKE does on a database. A column comes before its table, because revoking a
// privilege on the table also removes it from the columns.
const (
	Global Level = iota
	Database
	Column
	Table
	Procedure
	Function
	Role
	Proxy
)

// Target is the object of a privilege, with its names as the grant tables store them.
type Target struct {
	Level Level
	// Schema is a pattern at the level Database. For Role and Proxy it is the user name of the other account.
	Schema string
	// Object is a table or a routine. For Role and Proxy it is the host of the other account.
	Object string
	Column string
}

// Privilege is one privilege on one target. Name is empty for Role and Proxy.
type Privilege struct {
	Target
	Name string
}

// Server holds the settings that determine how MySQL stores names.
type Server struct {
	// PartialRevokes turns off wildcards in database names, and with them the escape character.
	PartialRevokes bool
	// LowerCaseNames is true if lower_case_table_names is set.
	LowerCaseNames bool
}

// Expand returns the privileges that the grant tables must hold for a list of grants.
func Expand(list []Grant, server Server) []Privilege {
	var out []Privilege
	for _, g := range list {
		names := g.Privileges
		if slices.Contains(names, all) {
			names = g.allowed()
		}
		for _, name := range names {
			out = append(out, Privilege{server.target(g), name})
		}
	}
	return out
}

func (s Server) target(g Grant) Target {
	if s.LowerCaseNames {
		g.Database, g.Table = strings.ToLower(g.Database), strings.ToLower(g.Table)
	}
	switch {
	case g.Database == "":
		return Target{Level: Global}
	case g.Table != "":
		return Target{Level: Table, Schema: g.Database, Object: g.Table}
	case s.PartialRevokes:
		return Target{Level: Database, Schema: g.Database}
	}
	return Target{Level: Database, Schema: strings.NewReplacer(`\`, `\\`, `_`, `\_`, `%`, `\%`).Replace(g.Database)}
}

// OfCreator returns those of the privileges on an account's own routines that it keeps: what MySQL grants to the
// creator of a routine, for as long as the account may create routines in that database.
func OfCreator(onOwnRoutines, want []Privilege, server Server) []Privilege {
	return slices.DeleteFunc(slices.Clone(onOwnRoutines), func(p Privilege) bool {
		automatic := p.Name == "EXECUTE" || p.Name == "ALTER ROUTINE"
		return !automatic || !slices.Contains(want, Privilege{server.target(Grant{Database: p.Schema}), "CREATE ROUTINE"})
	})
}

// Change is one GRANT or REVOKE statement.
type Change struct {
	Target
	Revoke bool
	Names  []string
}

// Diff returns the changes that turn have into want. Grants come first, so that a privilege that moves between a table
// and its database is never missing.
func Diff(have, want []Privilege) []Change {
	revokes := missing(have, want)
	for i := range revokes {
		revokes[i].Revoke = true
	}
	return append(missing(want, have), revokes...)
}

// missing returns the privileges of list that other lacks, sorted and grouped by target.
func missing(list, other []Privilege) []Change {
	seen := map[Privilege]bool{}
	for _, p := range other {
		seen[p] = true
	}
	var out []Change
	for _, p := range slices.SortedFunc(slices.Values(list), compare) {
		if seen[p] {
			continue
		}
		seen[p] = true
		if len(out) == 0 || out[len(out)-1].Target != p.Target {
			out = append(out, Change{Target: p.Target})
		}
		last := &out[len(out)-1]
		last.Names = append(last.Names, p.Name)
	}
	return out
}

func compare(a, b Privilege) int {
	return cmp.Or(cmp.Compare(a.Level, b.Level), cmp.Compare(a.Schema, b.Schema), cmp.Compare(a.Object, b.Object),
		cmp.Compare(a.Column, b.Column), cmp.Compare(a.Name, b.Name))
}
