// SPDX-License-Identifier: Apache-2.0

package grants

import (
	"fmt"
	"slices"
	"strings"
)

// Limit is all that the accounts of a tenant may have. A tenant is a namespace other than the cluster's.
type Limit []Grant

// LimitOf returns the limit of a tenant that has created these databases, and to which the cluster allows these grants.
func LimitOf(databases []string, allowed []Grant) Limit {
	limit := slices.Clone(allowed)
	for _, name := range databases {
		limit = append(limit, Grant{Privileges: []string{all}, Database: name})
	}
	return limit
}

// Split separates the part of each grant that is within the limit from the privileges that exceed it.
func (l Limit) Split(list []Grant, server Server) (within []Grant, excess []Privilege) {
	for _, g := range list {
		names, target := g.names(), server.target(g)
		g.Privileges = nil
		for _, name := range names {
			if p := (Privilege{target, name}); server.Gives(l, p) {
				g.Privileges = append(g.Privileges, name)
			} else {
				excess = append(excess, p)
			}
		}
		if len(g.Privileges) > 0 {
			within = append(within, g)
		}
	}
	return within, excess
}

// Excess returns those of an account's privileges that exceed the limit.
func (l Limit) Excess(have []Privilege, server Server) []Privilege {
	return slices.DeleteFunc(slices.Clone(have), func(p Privilege) bool { return server.Gives(l, p) || server.givesToCreator(l, p) })
}

// Tenant is what a server has recorded for a namespace.
type Tenant struct {
	Databases []string
	Allowed   []Grant
}

// Reads reports whether the limit allows reading a table, or a whole database if table is empty.
func (l Limit) Reads(database, table string, server Server) bool {
	return server.Gives(l, Privilege{Target{Level: Table, Schema: database, Object: table}, "SELECT"})
}

// CheckTenantName returns why a tenant cannot give a name to a database or an account, or nil. Other characters could
// make two names equal in one of MySQL's collations, or one name a pattern for the system schemas.
func CheckTenantName(name string) error {
	if name == "" || !isPlain(name[:1], "") || !isPlain(name, "_-.") {
		return fmt.Errorf("in a cluster of another namespace, the name %q must begin with an ASCII letter or a digit, "+
			"and can otherwise contain only _, - and a dot", name)
	}
	for _, schema := range systemSchemas() {
		if slices.EqualFunc([]byte(strings.ToLower(name)), []byte(schema), func(a, b byte) bool { return a == b || a == '_' }) {
			return fmt.Errorf("the name %q can match the system schema %s; choose another name", name, schema)
		}
	}
	return nil
}
