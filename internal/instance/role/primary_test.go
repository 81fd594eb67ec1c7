// SPDX-License-Identifier: Apache-2.0

package role

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/mysql"
)

// A no-op transaction on a closed primary would be missing on its successor and force a rewind.
func TestMayCommitOnlyWhileOpen(t *testing.T) {
	open := Memory{opened: true}
	if !open.MayCommit(mysql.Status{}) {
		t.Error("false for an open primary")
	}
	if open.MayCommit(mysql.Status{ReadOnly: true, SuperReadOnly: true}) {
		t.Error("true for a closed primary")
	}
	if new(Memory).MayCommit(mysql.Status{}) {
		t.Error("true for a primary that has not opened")
	}
}

// The container can exit after storing an order and before setting up the member's account. If it resumes without an
// operator, it must not admit the account's previous owner.
func TestAccountStaysLockedUntilSetUp(t *testing.T) {
	peer := Peer{Name: "db-1", Incarnation: "new", Account: "keelson_repl_1"}
	withPassword := peer
	withPassword.Password = "secret"
	for name, c := range map[string]struct {
		peer   Peer
		stored mysql.Account
		letIn  bool
		lock   bool
	}{
		"no privileges yet":                      {peer, mysql.Account{Locked: true}, false, false},
		"locked, for the previous incarnation":   {peer, mysql.Account{Locked: true, Incarnation: "old"}, false, false},
		"unlocked, for the previous incarnation": {peer, mysql.Account{Incarnation: "old"}, false, true},
		"set up for this incarnation":            {peer, mysql.Account{Locked: true, Incarnation: "new"}, true, false},
		"the order provides the password":        {withPassword, mysql.Account{Locked: true, Incarnation: "old"}, true, false},
	} {
		t.Run(name, func(t *testing.T) {
			c.stored.Name = peer.Account
			p := &pass{Engine: &Engine{Memory: &Memory{}}, st: mysql.Status{Accounts: []mysql.Account{c.stored}}}
			want := Primary{Peers: []Peer{c.peer}}
			logins, lock, _ := p.diffAccounts(want)
			if len(logins) == 1 != c.letIn || slices.Contains(lock, peer.Account) != c.lock {
				t.Errorf("admits %+v and locks %v, want admit: %t, lock: %t", logins, lock, c.letIn, c.lock)
			}
			p.Memory.remember(want)
			if _, _, again := p.diffAccounts(want); !c.letIn && !c.lock && again {
				t.Error("the same change is repeated on every pass")
			}
		})
	}
}

// A new primary that is killed while it removes its relay logs would otherwise wait for them forever.
func TestAllInBinlogIsRecordedBeforeRelayLogsAreRemoved(t *testing.T) {
	gone, err := mysql.Open(mysql.Config{Socket: filepath.Join(t.TempDir(), "mysqld.sock")})
	if err != nil {
		t.Fatal(err)
	}
	noted := false
	p := &pass{
		ctx: t.Context(), Engine: &Engine{DB: gone, Memory: &Memory{}, AllInBinlog: func() { noted = true }},
		st: mysql.Status{Channel: mysql.Channel{Configured: true, Receiver: mysql.ReceiverOff, ApplierError: "the applier was killed"}},
	}
	if err := p.stopReplication(); err == nil || !noted {
		t.Errorf("noted %t, error %v", noted, err)
	}
}
