// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/datadir"
	"github.com/keelson-dev/mysql-operator/internal/backup/overlap"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/source"
	"github.com/keelson-dev/mysql-operator/internal/task/tempserver"
)

const (
	cloneProgressInterval = 500 * time.Millisecond
	// cloneStallTimeout is the least time for which a clone may make no progress.
	cloneStallTimeout = 10 * time.Minute
	// overlapMemory must be free for an upload beside the clone: 256 MiB for the task, and the buffers of the recipient.
	overlapMemory = 384 << 20
)

// physical clones a donor, starts the copy to check it and read its GTID set, and uploads the stopped copy. What is
// unlikely to change is uploaded meanwhile (ADR 0110).
func (b clusterBackup) physical(ctx context.Context, manifest *plan.Manifest) error {
	directory := filepath.Join(b.Task.WorkDir, "data")
	upload := overlap.New(b.upload, directory, b.Log)
	defer upload.Stop()
	if err := b.clone(ctx, directory, upload, manifest); err != nil {
		return err
	}
	if b.container().MemoryLimit() > 0 {
		upload.Stop() // the donor has approved the limit for a server that starts alone
	}
	b.begin(task.StageChecking, 0)
	if err := b.checkCopy(ctx, directory, manifest); err != nil {
		return err
	}
	archive, err := datadir.NewArchive(directory, upload.Stop())
	if err != nil {
		return err
	}
	b.begin(task.StageUploading, archive.Size())
	return pipe(ctx, func(_ context.Context, to io.Writer) error { return archive.WriteHead(to) },
		func(ctx context.Context, head io.Reader) (err error) {
			manifest.Parts, manifest.DataSize, err = upload.Finish(ctx, head, archive.Sections(), progressWriter{b.Report})
			return err
		})
}

// clone starts the recipient before it leases the donor, so that the donor's applier is stopped only for the copy.
func (b clusterBackup) clone(ctx context.Context, directory string, upload *overlap.Upload, manifest *plan.Manifest) error {
	credentials, err := source.ReadCredentials(b.Task.Cluster.CredentialsDir)
	if err != nil {
		return err
	}
	credentials.CAFile = b.donorCAFile()
	scratch := filepath.Join(b.Task.WorkDir, "recipient")
	recipient, err := b.startRecipient(ctx, scratch, credentials)
	if err != nil {
		return err
	}
	if limit := b.container().MemoryLimit(); limit == 0 || limit-b.container().MemoryInUse() >= overlapMemory {
		upload.Start(ctx)
	}
	err = b.withDonor(ctx, b.container().MemoryLimit(), func(ctx context.Context, d donor) error {
		if err := d.describe(ctx, manifest); err != nil {
			return err
		}
		b.begin(task.StageCloning, 0)
		defer datadir.StartWriteback(b.Task.WorkDir)()
		defer upload.Watch(ctx, d.db, b.Report)()
		return b.receive(ctx, recipient, directory, mysql.Donor{
			Host: d.Host, Port: d.MySQLPort, User: naming.AccountBackup, Password: credentials.BackupPassword,
			Settings: d.lease.Settings,
		})
	})
	manifest.Time = time.Now()
	recipient.Kill()
	return errors.Join(err, os.RemoveAll(scratch))
}

func (r Runner) startRecipient(ctx context.Context, scratch string, credentials source.Credentials) (*tempserver.Server, error) {
	// The recipient's own data is discarded, so it need not survive a crash.
	flags := append(mycnf.DataFlags(r.Task.Cluster.Settings, nil),
		"--innodb-redo-log-capacity=32M", "--innodb-doublewrite=OFF", "--innodb-flush-log-at-trx-commit=0")
	if err := r.Programs.Initialize(ctx, scratch, flags...); err != nil {
		return nil, err
	}
	// A recipient must have every plugin that is active on the donor.
	return r.Programs.Start(ctx, scratch, append(flags,
		"--plugin-load-add=mysql_clone.so;semisync_source.so;semisync_replica.so",
		"--clone-ssl-ca="+credentials.CAFile, "--clone-ssl-cert="+credentials.CertFile, "--clone-ssl-key="+credentials.KeyFile)...)
}

func (r Runner) receive(ctx context.Context, recipient *tempserver.Server, directory string, from mysql.Donor) error {
	db, err := mysql.Open(mysql.Config{Socket: recipient.Socket, User: naming.AccountManager, Password: recipient.Password})
	if err != nil {
		return err
	}
	defer func() { _ = db.Close() }() // the server is killed next
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	done := make(chan error, 1)
	go func() { done <- db.Clone(ctx, from, directory) }()
	tick := time.NewTicker(cloneProgressInterval)
	defer tick.Stop()
	stall := mysql.CloneStall{MinTimeout: cloneStallTimeout}
	for {
		select {
		case err := <-done:
			return err
		case <-tick.C:
		}
		if progress, err := db.CloneProgress(ctx); err == nil {
			r.Report.Update(func(s *task.Status) { s.Bytes, s.Total = progress.Bytes, progress.Estimate })
			if err := stall.Check(progress, time.Now()); err != nil {
				return err
			}
		}
	}
}

// checkCopy recovers the clone, removes the donor's replication settings, and shuts it down cleanly.
func (b clusterBackup) checkCopy(ctx context.Context, directory string, manifest *plan.Manifest) error {
	server, err := b.Programs.Start(ctx, directory, mycnf.DataFlags(manifest.Settings, manifest.Variables)...)
	if err != nil {
		return err
	}
	defer server.Kill()
	if _, err := server.DB.ExecContext(ctx, `RESET REPLICA ALL`); err != nil {
		return fmt.Errorf("reset replication in the copy: %w", err)
	}
	if manifest.GTIDSet, err = server.Executed(ctx); err != nil {
		return err
	}
	empty, err := queryStrings(ctx, server.DB, `SELECT CONCAT(TABLE_SCHEMA, '.', TABLE_NAME) FROM information_schema.TABLES
		WHERE TABLE_TYPE = 'BASE TABLE' AND ENGINE <> 'InnoDB' AND TABLE_SCHEMA `+userSchemas+` ORDER BY 1`)
	if err != nil {
		return err
	}
	if len(empty) > 0 {
		manifest.Warnings = append(manifest.Warnings, "a physical backup holds InnoDB data only, so these tables are "+
			"empty in it (convert them to InnoDB, or use the method Logical): "+strings.Join(empty, ", "))
	}
	primary, err := b.primaryWith(ctx, manifest.GTIDSet)
	if err != nil {
		return err
	}
	manifest.Epoch = primary.Epoch
	return server.Stop(ctx)
}
