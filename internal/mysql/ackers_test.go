// SPDX-License-Identifier: Apache-2.0

package mysql

import (
	"database/sql/driver"
	"slices"
	"strings"
	"testing"
)

// Revoking a privilege that comes from a role has no effect, and the replica would reconnect after each kill.
func TestExclusionKeepsForeignReplicaOut(t *testing.T) {
	for name, test := range map[string]struct {
		accounts []grantee
		want     []string
		locked   bool
	}{
		"the account has the privilege": {
			[]grantee{{"%", true}, {"localhost", false}},
			[]string{`ALTER USER 'dr'@'%' ATTRIBUTE '{"keelson_acknowledged": "here"}'`, `REVOKE REPLICATION SLAVE ON *.* FROM 'dr'@'%'`},
			false,
		},
		"a role has the privilege": {
			[]grantee{{"%", false}, {"10.%", false}}, []string{`ALTER USER 'dr'@'%' ACCOUNT LOCK`, `ALTER USER 'dr'@'10.%' ACCOUNT LOCK`}, true,
		},
		"the account was dropped": {nil, nil, false},
	} {
		t.Run(name, func(t *testing.T) {
			if got, locked := exclusion("dr", test.accounts); !slices.Equal(got, test.want) || locked != test.locked {
				t.Errorf("exclusion() = %q, %t, want %q, %t", got, locked, test.want, test.locked)
			}
		})
	}
}

// A killed session stays visible for a moment. Finding it again after the REVOKE must not lock the account, which the
// application may use too.
func TestExclusionIgnoresKilledSession(t *testing.T) {
	var dumps [][]driver.Value
	replicates, made := true, int64(8)
	f := &fakeServer{answer: func(query string) [][]driver.Value {
		switch {
		case strings.Contains(query, "Binlog Dump"):
			return dumps
		case strings.Contains(query, "Repl_slave_priv"):
			return [][]driver.Value{{"%", replicates}}
		case strings.Contains(query, "Connections"):
			return [][]driver.Value{{made}}
		}
		return [][]driver.Value{{false, int64(1)}} // super_read_only and the connection ID
	}}
	s := f.open()
	for _, c := range []struct {
		name            string
		session         int64
		revoked, locked int
	}{
		{"it has the privilege directly", 7, 1, 0},
		{"it is killed, and still there", 7, 1, 0},
		{"another one had logged in before", 8, 1, 0},
		{"a new one connects without the privilege", 9, 1, 1},
	} {
		dumps = [][]driver.Value{{c.session, "dr", "10.0.0.7"}}
		excluded, err := s.ExcludeSemiSyncNonMembers(t.Context(), nil)
		if err != nil || len(excluded) != 1 || excluded[0].Locked != (c.locked > 0) {
			t.Errorf("%s: excluded %+v, %v", c.name, excluded, err)
		}
		if revoked, locked := f.withPrefix("REVOKE"), f.withPrefix("ALTER USER 'dr'@'%' ACCOUNT LOCK"); len(revoked) != c.revoked || len(locked) != c.locked {
			t.Errorf("%s: statements = %q and %q", c.name, revoked, locked)
		}
		replicates, made = false, max(made, c.session)
	}
}

// An instance that was removed from the list still has an operator account, but must not acknowledge in place of a
// member.
func TestExclusionDisconnectsRemovedInstance(t *testing.T) {
	f := &fakeServer{answer: func(string) [][]driver.Value {
		return [][]driver.Value{{int64(5), "keelson_repl_1", "10.0.0.1"}, {int64(6), "keelson_repl_2", "10.0.0.2"}}
	}}
	excluded, err := f.open().ExcludeSemiSyncNonMembers(t.Context(), []string{"keelson_repl_1"})
	if err != nil || len(excluded) != 1 || !excluded[0].Own {
		t.Errorf("excluded %+v, %v", excluded, err)
	}
	if want := []string{"KILL QUERY 6"}; !slices.Equal(f.statements, want) {
		t.Errorf("statements = %q, want %q", f.statements, want)
	}
}
