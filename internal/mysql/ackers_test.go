// SPDX-License-Identifier: Apache-2.0

package mysql

import (
	"database/sql/driver"
	"slices"
	"strings"
	"testing"
)

// A right that comes from a role stays with an account that it is revoked from, and the replica was back after each kill.
func TestAForeignReplicaDoesNotComeBack(t *testing.T) {
	for name, test := range map[string]struct {
		accounts []grantee
		want     []string
		locked   bool
	}{
		"its own right is taken": {
			[]grantee{{"%", true}, {"localhost", false}}, []string{`REVOKE REPLICATION SLAVE ON *.* FROM 'dr'@'%'`}, false,
		},
		"the right is a role's": {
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

// A session that was killed stays for a moment. It was found again without the right that had just been taken, and the account was locked for
// that, which was the application's too.
func TestAnAccountIsNotLockedForASessionThatWasKilled(t *testing.T) {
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
		return [][]driver.Value{{false, int64(1)}} // super_read_only and who asks
	}}
	s := f.open()
	for _, c := range []struct {
		name            string
		session         int64
		revoked, locked int
	}{
		{"it has the right itself", 7, 1, 0},
		{"it is killed, and still there", 7, 1, 0},
		{"another one had logged in before", 8, 1, 0},
		{"one comes although the right is gone", 9, 1, 1},
	} {
		dumps = [][]driver.Value{{c.session, "dr", "10.0.0.7"}}
		excluded, err := s.ExcludeSemiSyncNonMembers(t.Context(), nil)
		if err != nil || len(excluded) != 1 || excluded[0].Locked != (c.locked > 0) {
			t.Errorf("%s: excluded %+v, %v", c.name, excluded, err)
		}
		if revoked, locked := f.about("REVOKE"), f.about("ALTER USER"); len(revoked) != c.revoked || len(locked) != c.locked {
			t.Errorf("%s: it was told %q and %q", c.name, revoked, locked)
		}
		replicates, made = false, max(made, c.session)
	}
}

// Whoever had the operator's accounts was taken for a member, and an instance that was left out and still there acknowledged for one.
func TestAnInstanceThatWasLeftOutDoesNotAcknowledge(t *testing.T) {
	f := &fakeServer{answer: func(string) [][]driver.Value {
		return [][]driver.Value{{int64(5), "keelson_repl_1", "10.0.0.1"}, {int64(6), "keelson_repl_2", "10.0.0.2"}}
	}}
	excluded, err := f.open().ExcludeSemiSyncNonMembers(t.Context(), []string{"keelson_repl_1"})
	if err != nil || len(excluded) != 1 || !excluded[0].Own {
		t.Errorf("excluded %+v, %v", excluded, err)
	}
	if want := []string{"KILL QUERY 6"}; !slices.Equal(f.said, want) {
		t.Errorf("it said %q, want %q", f.said, want)
	}
}
