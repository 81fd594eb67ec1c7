// SPDX-License-Identifier: Apache-2.0

package mysqld

import (
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"time"

	"github.com/go-logr/logr"
	"golang.org/x/sys/unix"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/progress"
	"github.com/keelson-dev/mysql-operator/internal/instance/supervisor"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/xa"
	"github.com/keelson-dev/mysql-operator/internal/support/linux"
)

// Server is one mysqld process and the manager's connections to it.
type Server struct {
	*supervisor.Process
	DB *mysql.Server
	// StartID identifies this process.
	StartID string
	Started time.Time
	// Credentials are the passwords last applied to mysqld. They are empty for the scratch server.
	Credentials layout.Credentials

	log *errorLog
	io  progress.IO
	// unsettled is set from a guarded start until SettleXA has succeeded.
	unsettled xa.Outcomes
}

func newServer(p *supervisor.Process, db *mysql.Server, log *errorLog) *Server {
	return &Server{Process: p, DB: db, StartID: rand.Text(), Started: time.Now(), log: log}
}

// Signal sends a signal. SIGTERM marks the shutdown as requested by the manager; see killAtShutdown.
func (s *Server) Signal(signal os.Signal) error {
	if signal == unix.SIGTERM {
		s.log.onShutdown(nil)
	}
	return s.Process.Signal(signal)
}

// killAtShutdown kills mysqld as soon as it logs a shutdown that the manager did not request. During a shutdown, mysqld
// reports waiting commits as successful although no replica may have them (HA rule B6). The manager ensures that none
// are waiting before it sends SIGTERM. The kill can lose the race on a busy machine, so mysqld should never be stopped
// manually.
func (s *Server) killAtShutdown(log logr.Logger) {
	s.log.onShutdown(func() {
		_ = s.Process.Signal(unix.SIGKILL) // before logging, to save time; an error means it has exited
		log.Info("Killed mysqld: it was shut down externally, and commits may have been waiting for an acknowledgement")
	})
}

// HasAccounts reports whether the server has the operator's accounts with these passwords.
func (s *Server) HasAccounts(ctx context.Context, c layout.Credentials) (bool, error) {
	if c.Manager != s.Credentials.Manager || c.Clone != s.Credentials.Clone || c.Catchup != s.Credentials.Catchup {
		return false, nil
	}
	return s.DB.HasAccounts(ctx, Accounts(c))
}

// SetAccounts creates or updates the operator's accounts with these passwords.
func (s *Server) SetAccounts(ctx context.Context, c layout.Credentials) error {
	if err := s.DB.SetAccounts(ctx, Accounts(c)); err != nil {
		return err
	}
	s.DB.UsePassword(c.Manager)
	s.Credentials = c
	return nil
}

// signalInterval is how often a stopping receiver is signaled.
const signalInterval = 50 * time.Millisecond

// StopReceiver stops the receiver and waits until it has stopped. A receiver that is connecting to a failed node misses
// mysqld's own signal, which is repeated only after two seconds, longer than the rest of a failover. The manager
// therefore sends that signal itself. A mysqld that does not handle SIGALRM exits, which is also the fate of one that
// cannot stop its receiver.
//
// After within, only a receiver that is still connecting counts as stuck. Otherwise the relay log or the position is
// being written, which gets flushTimeout. Without that allowance, a busy disk would get a replica killed that an
// election needs, and its recovery could take minutes.
func (s *Server) StopReceiver(ctx context.Context, within time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, within+flushTimeout)
	defer cancel()
	thread, _, err := s.DB.ReceiverThread(ctx)
	if err != nil {
		return err
	}
	done := make(chan error, 1)
	go func() { done <- s.DB.StopReceiver(ctx) }()
	tick, late := time.NewTicker(signalInterval), time.After(within)
	defer tick.Stop()
	for {
		select {
		case err := <-done:
			return err
		case <-late:
			left, connecting, err := s.DB.ReceiverThread(ctx)
			if err != nil || connecting {
				return fmt.Errorf("stop receiver: %w", mysql.ErrTimeout)
			}
			thread = left
		case <-tick.C:
			if thread != 0 {
				_ = linux.InterruptThread(s.PID(), thread) // the thread may have just exited
			}
		}
	}
}

// flushTimeout is how long a stopping receiver may take to write its relay log and position.
const flushTimeout = 5 * time.Second

// Advancing reports whether the process has recently read or written data. It is not safe for concurrent use.
func (s *Server) Advancing() bool { return s.io.Advancing(s.PID(), time.Now()) }

// LastError returns the last error that the server logged, or "".
func (s *Server) LastError() string { return s.log.lastError() }

// SemaphoreWait reports whether InnoDB is logging a long semaphore wait, and for how long it has been doing so.
func (s *Server) SemaphoreWait() (lasts time.Duration, is bool) {
	return s.log.semaphoreWait(time.Now())
}

// awaitInterval is how often a starting server is pinged.
const awaitInterval = 50 * time.Millisecond

// Await waits until the server responds. It also returns when the server exits or ctx is canceled.
func (s *Server) Await(ctx context.Context) error {
	tick := time.NewTicker(awaitInterval)
	defer tick.Stop()
	for {
		if s.DB.Ping(ctx) == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-s.Exited():
			return s.Err()
		case <-tick.C:
		}
	}
}
