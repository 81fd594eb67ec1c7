// SPDX-License-Identifier: Apache-2.0

package mysql

import (
	"context"
	"database/sql/driver"
	"slices"
	"testing"
)

// A client that was just logging in when a replica was left out got "unexpected eof while reading": its login might have been the replica's.
func TestEvictGivesLoginsUnderWayAMoment(t *testing.T) {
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
			if got := f.about("KILL"); !slices.Equal(got, c.kills) {
				t.Errorf("it said %q, want %q", got, c.kills)
			}
		})
	}
}

// KILL closed the connection of a replica while its acknowledgement was being read. mysqld read the rest for ever, and no other replica's: every write waited for seven seconds.
func TestADumpIsAskedToEndFirst(t *testing.T) {
	f := &fakeServer{answer: func(string) [][]driver.Value {
		return [][]driver.Value{{int64(5), "keelson_repl_2", "10.0.0.2:5000", true}}
	}}
	s := f.open()
	for range 2 {
		if _, err := s.Evict(t.Context(), Eviction{Accounts: []string{"keelson_repl_2"}, Last: 8}); err != nil {
			t.Fatal(err)
		}
	}
	s.asked[5] = s.asked[5].Add(-askedFor)
	if _, err := s.Evict(t.Context(), Eviction{Accounts: []string{"keelson_repl_2"}, Last: 8}); err != nil {
		t.Fatal(err)
	}
	if got, want := f.about("KILL"), []string{"KILL QUERY 5", "KILL QUERY 5", "KILL 5"}; !slices.Equal(got, want) {
		t.Errorf("it said %q, want %q", got, want)
	}
}

// The time that a dump has to end ran from before it was asked. Where that failed, or took as long, its connection was closed unasked.
func TestTheTimeOfADumpBeginsWhenItWasAsked(t *testing.T) {
	f := &fakeServer{refuses: context.DeadlineExceeded}
	s, dump := f.open(), Session{ID: 5, IsDumpThread: true}
	if err := s.end(t.Context(), dump); err == nil {
		t.Fatal("the refusal is not told")
	}
	for id, at := range s.asked { // time passes
		s.asked[id] = at.Add(-askedFor)
	}
	f.refuses = nil
	if err := s.end(t.Context(), dump); err != nil {
		t.Fatal(err)
	}
	if got, want := f.about("KILL"), []string{"KILL QUERY 5", "KILL QUERY 5"}; !slices.Equal(got, want) {
		t.Errorf("it said %q, want %q", got, want)
	}
}
