// SPDX-License-Identifier: Apache-2.0

package mysql

import (
	"database/sql/driver"
	"testing"
)

// A primary must not be killed for a CREATE USER that finishes quickly while another commit waits for a slow replica.
func TestLoginsBlockedIgnoresBriefAccountStatement(t *testing.T) {
	for name, c := range map[string]struct {
		looks [][]driver.Value // session and event
		want  LoginState
	}{
		"there is none":           {[][]driver.Value{{0, 0}}, LoginsAnswered},
		"it was done":             {[][]driver.Value{{7, 1}, {0, 0}}, LoginsAnswered},
		"another has come":        {[][]driver.Value{{7, 1}, {8, 1}}, LoginsAnswered},
		"its session has gone on": {[][]driver.Value{{7, 1}, {7, 2}}, LoginsAnswered},
		"it is still there":       {[][]driver.Value{{7, 1}, {7, 1}}, LoginsBlocked},
	} {
		t.Run(name, func(t *testing.T) {
			f := &fakeServer{answer: func(string) [][]driver.Value {
				now := c.looks[:1]
				c.looks = c.looks[1:]
				return now
			}}
			s := f.open()
			s.connector = fakeConnector{to: f} // logins work
			if got := s.ProbeLogins(t.Context()); got != c.want {
				t.Errorf("ProbeLogins() = %v, want %v", got, c.want)
			}
		})
	}
}

// If a primary stops while it admits a member, closing the pool does not close the session that holds the lock.
func TestBackupLockDropClosesSession(t *testing.T) {
	f := &fakeServer{}
	s := f.open()
	l, err := s.LockForBackup(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	l.Drop()
	if f.closed != 1 {
		t.Errorf("%d sessions were closed, want 1", f.closed)
	}
}
