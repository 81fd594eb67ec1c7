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
//
// MySQL uses only one row of mysql.db for a database. Each row therefore also gets the privileges of the patterns that
// include it, which it would otherwise hide.
func Expand(list []Grant, server Server) []Privilege {
	var out []Privilege
	for _, g := range list {
		target, names := server.target(g), g.names()
		for _, wider := range list {
			if wider.Pattern != "" && target.Level == Database && server.includes(wider, target) {
				names = slices.Concat(names, wider.names())
			}
		}
		for _, name := range names {
			out = append(out, Privilege{target, name})
		}
	}
	return out
}

// fold returns g with its names in the letter case that the server stores.
func (s Server) fold(g Grant) Grant {
	if s.LowerCaseNames {
		g.Database, g.Table, g.Pattern = strings.ToLower(g.Database), strings.ToLower(g.Table), Pattern(strings.ToLower(string(g.Pattern)))
	}
	return g
}

func (s Server) target(g Grant) Target {
	switch g = s.fold(g); {
	case g.isGlobal():
		return Target{Level: Global}
	case g.Pattern != "":
		return Target{Level: Database, Schema: g.Pattern.stored()}
	case g.Table != "":
		return Target{Level: Table, Schema: g.Database, Object: g.Table}
	case s.PartialRevokes:
		return Target{Level: Database, Schema: g.Database}
	}
	return Target{Level: Database, Schema: strings.NewReplacer(`\`, `\\`, `_`, `\_`, `%`, `\%`).Replace(g.Database)}
}

// includes reports whether everything in a target is also in the target of g.
func (s Server) includes(g Grant, t Target) bool {
	g = s.fold(g)
	database := t.Schema
	if t.Level == Database && !s.PartialRevokes {
		database = unescape(database)
	}
	switch {
	case g.isGlobal() || t.Level == Global:
		return g.isGlobal()
	case g.Pattern != "":
		return g.Pattern.matches(database)
	case g.Table != "":
		return t == s.target(g)
	}
	return database == g.Database
}

// unescape converts a pattern of mysql.db to the text of a Pattern. The wildcard _ becomes the wider %.
func unescape(stored string) string {
	text, escaped := make([]byte, 0, len(stored)), false
	for _, c := range []byte(stored) {
		if c == '_' && !escaped {
			c = '%'
		}
		if escaped = c == '\\' && !escaped; !escaped {
			text = append(text, c)
		}
	}
	return string(text)
}

// Gives reports whether a list of grants gives a privilege, on its target or on a wider one.
func (s Server) Gives(list []Grant, p Privilege) bool {
	return slices.ContainsFunc(list, func(g Grant) bool { return s.includes(g, p.Target) && slices.Contains(g.names(), p.Name) })
}

// OfCreator returns those of the privileges on an account's own routines that it keeps: what MySQL grants to the
// creator of a routine, for as long as the account may create routines in that database.
func OfCreator(onOwnRoutines []Privilege, list []Grant, server Server) []Privilege {
	return slices.DeleteFunc(slices.Clone(onOwnRoutines), func(p Privilege) bool { return !server.givesToCreator(list, p) })
}

func (s Server) givesToCreator(list []Grant, p Privilege) bool {
	automatic := (p.Level == Procedure || p.Level == Function) && (p.Name == "EXECUTE" || p.Name == "ALTER ROUTINE")
	return automatic && s.Gives(list, Privilege{p.Target, "CREATE ROUTINE"})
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
