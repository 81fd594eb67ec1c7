// SPDX-License-Identifier: Apache-2.0

package mysql

import (
	"context"
	"database/sql/driver"
	"slices"
	"testing"
)

// A client that is logging in while a replica is evicted must not be killed at once, although its login could be the
// replica's.
func TestEvictSparesPendingLoginsAtFirst(t *testing.T) {
	const replica, login, other, later = 5, 6, 7, 9
	sessions := [][]driver.Value{
		{int64(replica), "keelson_repl_2", "10.0.0.2:5000", false},
		{int64(login), pendingLogin, "10.0.0.3:5000", false},
		{int64(other), "app", "10.0.0.4:5000", false},
		{int64(later), pendingLogin, "10.0.0.5:5000", false},
	}
	for name, c := range map[string]struct {
		logins bool
		left   int
		found  bool
		kills  []string
	}{
		"at first only the replica ends":         {false, 0, true, []string{"KILL 5"}},
		"a login under way is waited for":        {false, 1, true, nil},
		"and ended when it takes too long":       {true, 1, true, []string{"KILL 6"}},
		"others and later logins are left alone": {true, 2, false, nil},
	} {
		t.Run(name, func(t *testing.T) {
			f := &fakeServer{answer: func(string) [][]driver.Value { return sessions[c.left:] }}
			found, err := f.open().Evict(t.Context(), Eviction{Accounts: []string{"keelson_repl_2"}, Last: 8, Logins: c.logins})
			if err != nil || found != c.found {
				t.Errorf("found = %v, %v, want %v", found, err, c.found)
			}
			if got := f.withPrefix("KILL"); !slices.Equal(got, c.kills) {
				t.Errorf("statements = %q, want %q", got, c.kills)
			}
		})
	}
}

// A KILL while an acknowledgement is being read makes mysqld ignore all other acknowledgements, which blocks every
// write.
func TestEvictSendsKillQueryToDumpThreadFirst(t *testing.T) {
	f := &fakeServer{answer: func(string) [][]driver.Value {
		return [][]driver.Value{{int64(5), "keelson_repl_2", "10.0.0.2:5000", true}}
	}}
	s := f.open()
	for range 2 {
		if _, err := s.Evict(t.Context(), Eviction{Accounts: []string{"keelson_repl_2"}, Last: 8}); err != nil {
			t.Fatal(err)
		}
	}
	s.killQuerySent[5] = s.killQuerySent[5].Add(-dumpExitTimeout)
	if _, err := s.Evict(t.Context(), Eviction{Accounts: []string{"keelson_repl_2"}, Last: 8}); err != nil {
		t.Fatal(err)
	}
	if got, want := f.withPrefix("KILL"), []string{"KILL QUERY 5", "KILL QUERY 5", "KILL 5"}; !slices.Equal(got, want) {
		t.Errorf("statements = %q, want %q", got, want)
	}
}

// If the timeout started before KILL QUERY, a failed or slow KILL QUERY would be followed by a plain KILL.
func TestDumpExitTimeoutStartsAfterKillQuery(t *testing.T) {
	f := &fakeServer{execErr: context.DeadlineExceeded}
	s, dump := f.open(), Session{ID: 5, IsDumpThread: true}
	if err := s.terminate(t.Context(), dump); err == nil {
		t.Fatal("the error was not returned")
	}
	for id, at := range s.killQuerySent { // time passes
		s.killQuerySent[id] = at.Add(-dumpExitTimeout)
	}
	f.execErr = nil
	if err := s.terminate(t.Context(), dump); err != nil {
		t.Fatal(err)
	}
	if got, want := f.withPrefix("KILL"), []string{"KILL QUERY 5", "KILL QUERY 5"}; !slices.Equal(got, want) {
		t.Errorf("statements = %q, want %q", got, want)
	}
}
