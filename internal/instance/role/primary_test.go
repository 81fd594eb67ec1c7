// SPDX-License-Identifier: Apache-2.0

package role

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/mysql"
)

// A primary that had said it is closed committed once more, to tell a replica that was passed over: its successor lacked that, and it had to be rewound.
func TestAClosedPrimaryCommitsNothingByItself(t *testing.T) {
	open := Memory{opened: true}
	if !open.MayCommit(mysql.Status{}) {
		t.Error("an open primary may not")
	}
	if open.MayCommit(mysql.Status{ReadOnly: true, SuperReadOnly: true}) {
		t.Error("one that is closed may")
	}
	if new(Memory).MayCommit(mysql.Status{}) {
		t.Error("one that has not opened may")
	}
}

// A container ended after it had stored the order, and before the member's account was set. It came back while no operator ran, and let in
// whoever the account was made for.
func TestAnAccountIsNotLetInBeforeItIsSet(t *testing.T) {
	peer := Peer{Name: "db-1", Incarnation: "new", Account: "keelson_repl_1"}
	told := peer
	told.Password = "secret"
	for name, c := range map[string]struct {
		peer   Peer
		stored mysql.Account
		letIn  bool
		lock   bool
	}{
		"it has no rights yet":                {peer, mysql.Account{Locked: true}, false, false},
		"it is for the incarnation before":    {peer, mysql.Account{Locked: true, Incarnation: "old"}, false, false},
		"and is open for that one":            {peer, mysql.Account{Incarnation: "old"}, false, true},
		"it is complete":                      {peer, mysql.Account{Locked: true, Incarnation: "new"}, true, false},
		"the order has brought what it lacks": {told, mysql.Account{Locked: true, Incarnation: "old"}, true, false},
	} {
		t.Run(name, func(t *testing.T) {
			c.stored.Name = peer.Account
			p := &pass{Engine: &Engine{Memory: &Memory{}}, st: mysql.Status{Accounts: []mysql.Account{c.stored}}}
			want := Primary{Peers: []Peer{c.peer}}
			logins, lock, _ := p.diffAccounts(want)
			if len(logins) == 1 != c.letIn || slices.Contains(lock, peer.Account) != c.lock {
				t.Errorf("it lets in %+v and locks %v, want to let in: %t, to lock: %t", logins, lock, c.letIn, c.lock)
			}
			p.Memory.remember(want)
			if _, _, again := p.diffAccounts(want); !c.letIn && !c.lock && again {
				t.Error("mysqld is told the same at each pass")
			}
		})
	}
}

// A primary died while it sent a transaction. The next one removed its relay logs at once, was killed meanwhile, and waited for them for ever.
func TestItIsNotedThatRelayLogsAreNotNeededBeforeTheyGo(t *testing.T) {
	gone, err := mysql.Open(mysql.Config{Socket: filepath.Join(t.TempDir(), "mysqld.sock")})
	if err != nil {
		t.Fatal(err)
	}
	noted := false
	p := &pass{
		ctx: t.Context(), Engine: &Engine{DB: gone, Memory: &Memory{}, AllInBinlog: func() { noted = true }},
		st: mysql.Status{Channel: mysql.Channel{Configured: true, Receiver: mysql.ReceiverOff, ApplierError: "it was ended"}},
	}
	if err := p.stopReplication(); err == nil || !noted {
		t.Errorf("noted %t, error %v", noted, err)
	}
}
