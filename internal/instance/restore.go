// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"context"
	"errors"
	"fmt"

	"github.com/keelson-dev/mysql-operator/internal/backup/staging"
	"github.com/keelson-dev/mysql-operator/internal/instance/bootstrap"
	"github.com/keelson-dev/mysql-operator/internal/instance/mysqld"
	"github.com/keelson-dev/mysql-operator/internal/instance/restore"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// restoreWork creates the cluster's first datadir from the verified data of a restore Job.
func restoreWork(m *Manager, from *wire.RestoreSource) work {
	return func(ctx context.Context, j *job) (*mysqld.Server, error) {
		if err := receiveRestored(ctx, m, j, from); err != nil {
			return nil, err
		}
		record, _ := m.store.Get()
		s, err := m.launcher.Start(mysqld.Identity{Incarnation: record.Incarnation})
		if err != nil {
			return nil, err
		}
		if err = checkRestored(ctx, s, from.GetGtidSet()); err == nil {
			err = m.finishClone(ctx, s)
		}
		if err != nil {
			return nil, errors.Join(err, s.Kill(), s.DB.Close())
		}
		if err := errors.Join(staging.Keep(m.cfg.Paths.Staging()), restore.DiscardPrevious(m.cfg.Paths)); err != nil {
			m.log.Error(err, "Failed to free the space of the replaced data")
		}
		return s, nil
	}
}

func receiveRestored(ctx context.Context, m *Manager, j *job, from *wire.RestoreSource) error {
	if from.GetStaged() {
		j.prepared.drop()
		if err := m.removeData(); err != nil {
			return err
		}
		return bootstrap.TakeStaged(m.cfg.Paths)
	}
	host, err := m.hosts.Name("restore-job", from.GetHost()) // the clone plugin refuses an IPv6 address
	if err := errors.Join(err, restore.MakeRoom(m.cfg.Paths, from.GetDataBytes())); err != nil {
		return err
	}
	scratch, err := m.startScratch(ctx, j)
	if err != nil {
		return err
	}
	source := bootstrap.Source{Host: host, Port: int(from.GetPort()), RestoreJob: true}
	if err := bootstrap.Clone(ctx, m.launcher, scratch, source, func(mysql.CloneProgress) {}); err != nil {
		return errors.Join(fmt.Errorf("clone the restored data: %w", err), bootstrap.Discard(scratch))
	}
	return nil
}

// discardStaged frees the space of a restore Job that was killed, once the instance gets its data in another way.
func discardStaged(m *Manager) {
	if err := staging.Clear(m.cfg.Paths.Staging()); err != nil {
		m.log.Error(err, "Failed to free the space of an unfinished restore")
	}
}

func checkRestored(ctx context.Context, s *mysqld.Server, want string) error {
	set, err := gtid.Parse(want)
	if err != nil {
		return err
	}
	if err := s.Await(ctx); err != nil {
		return fmt.Errorf("start the restored datadir: %w", err)
	}
	status, err := s.DB.Status(ctx)
	if err == nil && !status.Executed.Equal(set) {
		return fmt.Errorf("the restored datadir has the GTID set %q instead of %q", status.Executed, set)
	}
	return err
}
