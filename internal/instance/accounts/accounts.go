// SPDX-License-Identifier: Apache-2.0

package accounts

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/go-logr/logr"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/mysqld"
	"github.com/keelson-dev/mysql-operator/internal/instance/poll"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
)

// checkInterval is how often the mounted Secrets are compared with the accounts in mysqld.
const checkInterval = 10 * time.Second

// Syncer applies the mounted Secrets to mysqld. The manager's loop calls it on every pass, and it limits its own rate.
// It is not safe for concurrent use.
type Syncer struct {
	Paths layout.Paths
	// MountDelay is how long the kubelet may take to deliver a changed Secret to the pod.
	MountDelay time.Duration
	// Tasks tracks the statements that run in the background.
	Tasks *sync.WaitGroup
	Log   logr.Logger

	internalChecked time.Time
	openSince       time.Time // zero while the primary is closed
	owner           poll.Async[error]

	transportChecked time.Time
	transportStartID string // the mysqld process that was last checked
}

// Primary is the state of the primary that decides whether a replicated account-management statement is safe.
type Primary struct {
	// Open is true while the primary is open to clients.
	Open bool
	// Draining is true when the primary was ordered to close for a switchover.
	Draining bool
	Status   mysql.Status
}

// SyncInternal applies regenerated passwords to the operator's own accounts and recreates any that were dropped. The
// init file does the same when mysqld starts; without this check no replica could join or clone until the next restart.
// It also applies spec.tls.required to the server. server is nil while mysqld does not respond.
func (s *Syncer) SyncInternal(ctx context.Context, server *mysqld.Server, store *marker.Store) {
	s.syncTransport(ctx, server)
	if server == nil || time.Since(s.internalChecked) < checkInterval {
		return
	}
	if rec, _ := store.Get(); rec.Order.Drain {
		return // a primary that is closing must not be written to
	}
	s.internalChecked = time.Now()
	credentials, err := s.Paths.ReadCredentials()
	if err != nil {
		s.Log.Error(err, "Failed to read the mounted passwords")
		return
	}
	if has, err := server.HasAccounts(ctx, credentials); has || err != nil {
		return // the manager's loop reports an unresponsive server
	}
	s.Log.Info("Restoring operator accounts that were changed or dropped")
	if err := server.SetAccounts(ctx, credentials); err != nil {
		s.Log.Error(err, "Failed to restore operator accounts")
	}
}

// SyncOwner sets the application's password when its Secret has changed. Only the primary does this, with a replicated
// statement: if each instance applied the Secret at startup, a password changed through SQL would revert there, and the
// application would be locked out after a failover. The statement runs in the background, because it waits for
// semi-sync acknowledgements.
//
// A new primary applies a Secret at once only if it reached the pod after the last password change. Otherwise it waits
// for MountDelay, because a stale Secret would restore the previous password on all instances.
func (s *Syncer) SyncOwner(ctx context.Context, server *mysqld.Server, p Primary) {
	current := s.secretIsCurrent(p)
	if !p.AcceptsAccountStatements() || time.Since(s.owner.Started()) < checkInterval {
		return
	}
	s.owner.Poll(s.Tasks, func() error {
		accounts, err := s.readOwner()
		s.syncOwnerTransport(ctx, server, accounts.Owner)
		if err != nil {
			return err // SyncInternal or the operator reports it
		}
		if !current {
			accounts.Mounted = s.Paths.AppMounted()
		}
		changed, err := server.DB.SetOwner(ctx, accounts)
		switch {
		case err != nil && server.Running():
			s.Log.Error(err, "Failed to sync the application's password")
		case changed && err == nil:
			s.Log.Info("Updated the application's password from its Secret")
		}
		return err
	})
}

func (s *Syncer) readOwner() (mysql.Accounts, error) {
	c, err := s.Paths.ReadCredentials()
	return mysqld.Accounts(c), errors.Join(err, c.CheckOwner())
}

// secretIsCurrent reports whether the primary has been open long enough for its pod to have the latest Secret.
func (s *Syncer) secretIsCurrent(p Primary) bool {
	if !p.Open {
		s.openSince = time.Time{}
		return false
	}
	if s.openSince.IsZero() {
		s.openSince = time.Now()
	}
	return time.Since(s.openSince) >= s.MountDelay
}

// AcceptsAccountStatements reports whether an account-management statement can be committed and acknowledged now. One
// that waits for an acknowledgement blocks all logins (ADR 0020).
func (p Primary) AcceptsAccountStatements() bool {
	st := p.Status
	return p.Open && !p.Draining && st.AcceptsWrites() && (!st.SourceEnabled || st.Clients >= st.WaitFor)
}
