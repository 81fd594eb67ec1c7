// SPDX-License-Identifier: Apache-2.0

package mysqld

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"golang.org/x/sys/unix"

	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
	"github.com/keelson-dev/mysql-operator/internal/mysql/xa"
)

// startGuarded starts the real server so that it keeps its XA transactions; see package xa.
func (l *Launcher) startGuarded(args []string, config mysql.Config) (*Server, error) {
	guard := xa.Guard{
		Datadir: l.Paths.Datadir(), Index: l.Paths.BinlogIndex(), Progress: l.Progress,
		Series80: func() bool { return l.Version.Series() == version.Series80 },
	}
	outcomes, err := guard.Arm()
	if err != nil {
		return nil, err
	}
	if outcomes == nil {
		return l.start(args, config)
	}
	l.Log.Info("Added a binlog from which mysqld recovers its XA transactions")
	pipe := l.Paths.InitFile() + ".pipe"
	if err := errors.Join(os.RemoveAll(pipe), unix.Mkfifo(pipe, fileMode)); err != nil {
		return nil, fmt.Errorf("create the pipe for the init file: %w", err)
	}
	s, err := l.start(append(args, "--init-file="+pipe), config)
	if err != nil {
		return nil, err
	}
	s.unsettled = outcomes
	go release(guard, s, pipe, l.Paths.InitFile())
	return s, nil
}

// release disarms the guard when mysqld opens its init file, which is after its recovery and before any connection.
func release(g xa.Guard, s *Server, pipe, initFile string) {
	tick := time.NewTicker(awaitInterval)
	defer tick.Stop()
	for {
		select {
		case <-s.Exited():
			return
		case <-tick.C:
		}
		to, err := os.OpenFile(pipe, os.O_WRONLY|unix.O_NONBLOCK, 0) //nolint:gosec // the pod's own layout
		if errors.Is(err, unix.ENXIO) {
			continue
		}
		if err == nil {
			defer func() { _ = to.Close() }() // after the kill, because mysqld then goes on
			err = feed(g, to, initFile)
		}
		if err != nil {
			s.log.setLastError("finish the recovery of XA transactions: " + err.Error())
			_ = s.Kill() // an error means that it has exited
		}
		return
	}
}

func feed(g xa.Guard, to *os.File, initFile string) error {
	statements, err := os.ReadFile(initFile) //nolint:gosec // the pod's own layout
	if err == nil {
		err = g.Disarm()
	}
	if err == nil {
		_, _ = to.Write(statements) // mysqld stops reading at a statement that fails
	}
	return err
}

// SettleXA completes a guarded start. After it has succeeded, it does nothing.
func (s *Server) SettleXA(ctx context.Context) error {
	if s.unsettled == nil {
		return nil
	}
	if err := s.DB.Unlogged(ctx, "check the XA transactions", s.unsettled.Settle); err != nil {
		return err
	}
	s.unsettled = nil
	return nil
}
