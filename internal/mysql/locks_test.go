// SPDX-License-Identifier: Apache-2.0

package mysql

import (
	"database/sql/driver"
	"testing"
)

// A primary must not be killed for a CREATE USER that finishes quickly while another commit waits for a slow replica.
func TestLoginsBlockedIgnoresBriefAccountStatement(t *testing.T) {
	for name, c := range map[string]struct {
		looks []int64
		want  bool
	}{
		"there is none":     {[]int64{0}, false},
		"it was done":       {[]int64{7, 0}, false},
		"another has come":  {[]int64{7, 8}, false},
		"it is still there": {[]int64{7, 7}, true},
	} {
		t.Run(name, func(t *testing.T) {
			f := &fakeServer{answer: func(string) [][]driver.Value {
				now := c.looks[0]
				c.looks = c.looks[1:]
				return [][]driver.Value{{now}}
			}}
			s := f.open()
			s.connector = fakeConnector{to: f} // logins work
			if got := s.LoginsBlocked(t.Context()); got != c.want {
				t.Errorf("blocked = %v, want %v", got, c.want)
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
