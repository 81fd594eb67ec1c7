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
	"github.com/keelson-dev/mysql-operator/internal/instance/supervisor"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
)

// Server is one process of mysqld, with connections to it.
type Server struct {
	*supervisor.Process
	DB *mysql.Server
	// StartID names this process.
	StartID string
	Started time.Time
	// Credentials are what mysqld was last told; the zero value for the throw-away server.
	Credentials layout.Credentials

	log *errorLog
}

func newServer(p *supervisor.Process, db *mysql.Server, log *errorLog) *Server {
	return &Server{Process: p, DB: db, StartID: rand.Text(), Started: time.Now(), log: log}
}

// Signal sends a signal. SIGTERM is how the manager ends the server; see killAtShutdown.
func (s *Server) Signal(signal os.Signal) error {
	if signal == unix.SIGTERM {
		s.log.onShutdown(nil)
	}
	return s.Process.Signal(signal)
}

// killAtShutdown ends the server at once when somebody else shuts it down. While it ends by itself it tells all who wait for an acknowledgement that their
// commits are kept, and nobody else may have them (B6). The manager sees to it that nobody waits before it sends SIGTERM. This is a race,
// which a busy machine can lose: nobody should end mysqld by hand.
func (s *Server) killAtShutdown(log logr.Logger) {
	s.log.onShutdown(func() {
		_ = s.Process.Signal(unix.SIGKILL) // first, since each moment counts; an error says that it has ended
		log.Info("Killed mysqld: somebody shut it down, and commits may have waited")
	})
}

// HasAccounts tells whether the server has the operator's accounts, with these passwords.
func (s *Server) HasAccounts(ctx context.Context, c layout.Credentials) (bool, error) {
	if c.Manager != s.Credentials.Manager || c.Clone != s.Credentials.Clone || c.Catchup != s.Credentials.Catchup {
		return false, nil
	}
	return s.DB.HasAccounts(ctx, Accounts(c))
}

// SetAccounts makes it so.
func (s *Server) SetAccounts(ctx context.Context, c layout.Credentials) error {
	if err := s.DB.SetAccounts(ctx, Accounts(c)); err != nil {
		return err
	}
	s.DB.UsePassword(c.Manager)
	s.Credentials = c
	return nil
}

// signalInterval is how often a receiver is told again to stop.
const signalInterval = 50 * time.Millisecond

// StopReceiver stops the receiver and returns once it is off. One that is connecting to a node that has vanished misses the
// server's signal, which comes again only after two seconds: longer than the rest of a failover. So it is sent meanwhile,
// as the server would; where it does not handle SIGALRM it ends, which is what happens next to a server that cannot stop
// its receiver.
//
// Once within is over, only a receiver that is still connecting counts as stuck. Any other is writing its relay log, or the server its position, and gets
// flushTimeout: a disk that takes half a second is busy. Replicas that an election needed were killed for it, and recovered for minutes.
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
				_ = unix.Tgkill(s.PID(), thread, unix.SIGALRM) // it may have ended just now
			}
		}
	}
}

// flushTimeout is how long a receiver that was told to stop may write, and the server where it stands.
const flushTimeout = 5 * time.Second

// LastError returns the last error that the server logged; empty when there was none.
func (s *Server) LastError() string { return s.log.lastError() }

// SemaphoreWait tells whether a thread of the storage engine has been waiting for minutes for one of its semaphores, and how
// long ago that was first logged.
func (s *Server) SemaphoreWait() (lasts time.Duration, is bool) {
	return s.log.semaphoreWait(time.Now())
}

// awaitInterval is how often a starting server is asked.
const awaitInterval = 50 * time.Millisecond

// Await returns once the server answers; the error tells that it ended, or ctx did.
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
