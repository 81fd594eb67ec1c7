// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/repository"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/source"
)

const (
	// primaryTimeout covers a failover.
	primaryTimeout = time.Minute
	primaryPoll    = 250 * time.Millisecond
	// catchUpTimeout is how long a donor may take to apply what was committed before the backup began.
	catchUpTimeout = 2 * time.Minute
)

// clusterBackup is one attempt to back up a MySQLCluster.
type clusterBackup struct {
	Runner
	client *source.Client
	upload *repository.Upload
}

// primaryWith waits for an open primary that has committed a set. A replica receives transactions before they are
// acknowledged, so only this proves that a failover cannot discard what a backup holds.
func (b clusterBackup) primaryWith(ctx context.Context, set gtid.Set) (source.Primary, error) {
	ctx, cancel := context.WithTimeout(ctx, primaryTimeout)
	defer cancel()
	var last error
	for {
		primary, err := b.client.OpenPrimary(ctx)
		if lacking := set.Subtract(primary.Executed); err == nil && !lacking.IsEmpty() {
			err = fmt.Errorf("the copy has transactions that the primary %s has not committed (%s), so it must be "+
				"taken again", primary.Instance.Name, lacking)
		}
		if err == nil || task.IsPermanent(err) {
			return primary, err
		}
		if last == nil || ctx.Err() == nil {
			last = err
		}
		if !backoff.Sleep(ctx, primaryPoll) {
			return primary, last
		}
	}
}

// donor is an instance that is leased for a backup. Its applier is stopped until the lease ends.
type donor struct {
	task.Instance
	db    *sql.DB
	lease source.Lease
}

// withDonor leases a donor. The context of use ends if the donor takes the lease back.
func (b clusterBackup) withDonor(ctx context.Context, use func(context.Context, donor) error) error {
	d, err := b.chooseDonor(ctx, func(d *donor) (err error) {
		if err = b.client.WriteCAFile(ctx, d.Instance, b.donorCAFile()); err == nil {
			d.lease, err = b.client.Lease(ctx, d.Instance)
		}
		return err
	})
	if err != nil {
		return err
	}
	return d.use(ctx, use)
}

// chooseDonor returns the first donor that holds everything committed so far, and for which prepare succeeds.
func (b clusterBackup) chooseDonor(ctx context.Context, prepare func(*donor) error) (donor, error) {
	primary, err := b.primaryWith(ctx, gtid.Set{})
	if err != nil {
		return donor{}, err
	}
	var refusals []string
	for _, name := range b.Task.Backup.Donors {
		d, err := b.connectDonor(ctx, name, primary.Executed, prepare)
		if err == nil {
			b.Log.Info("Chose donor", naming.LogInstance, name)
			return d, nil
		}
		if task.IsPermanent(err) {
			return donor{}, err
		}
		refusals = append(refusals, name+": "+err.Error())
	}
	return donor{}, fmt.Errorf("no instance can serve the backup: %s", strings.Join(refusals, "; "))
}

func (b clusterBackup) connectDonor(ctx context.Context, name string, committed gtid.Set, prepare func(*donor) error) (d donor, err error) {
	if d.Instance, err = b.Task.Cluster.Instance(name); err != nil {
		return donor{}, err
	}
	if d.db, err = b.client.DB(ctx, d.Instance, naming.AccountBackup); err != nil {
		return donor{}, err
	}
	if err = d.catchUp(ctx, committed); err == nil {
		err = prepare(&d)
	}
	if err != nil {
		return donor{}, errors.Join(err, d.db.Close())
	}
	return d, nil
}

// donorCAFile returns the file with the CAs that verify the leased donor.
func (b clusterBackup) donorCAFile() string { return filepath.Join(b.Task.WorkDir, "donor-ca.crt") }

// catchUp polls instead of waiting in the server, so that no statement outlasts the connection's read timeout.
func (d donor) catchUp(ctx context.Context, committed gtid.Set) error {
	for deadline := time.Now().Add(catchUpTimeout); time.Now().Before(deadline); {
		var timedOut bool
		err := d.db.QueryRowContext(ctx, `SELECT WAIT_FOR_EXECUTED_GTID_SET(?, 1)`, committed.String()).Scan(&timedOut)
		if err != nil || !timedOut {
			return err
		}
	}
	return fmt.Errorf("its replication lag is more than %s", catchUpTimeout)
}

func (d donor) use(ctx context.Context, use func(context.Context, donor) error) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer d.lease.Release()
	defer func() { _ = d.db.Close() }() // the lease's end kills its sessions anyway
	go func() {
		select {
		case <-d.lease.Lost:
			cancel()
		case <-ctx.Done():
		}
	}()
	err := use(ctx, d)
	select {
	case <-d.lease.Lost:
		if err != nil {
			return fmt.Errorf("donor %s stopped, or was needed for a failover or to rebuild a replica: %w", d.Name, err)
		}
	default:
	}
	return err
}

// describe records what a restore must know about the server.
func (d donor) describe(ctx context.Context, manifest *plan.Manifest) error {
	var lowerCase, pageSize string
	err := d.db.QueryRowContext(ctx, `SELECT SUBSTRING_INDEX(@@version, '-', 1), @@lower_case_table_names,
		@@innodb_page_size`).Scan(&manifest.MySQLVersion, &lowerCase, &pageSize)
	if err != nil {
		return fmt.Errorf("read the settings of donor %s: %w", d.Name, err)
	}
	manifest.Settings = map[string]string{"lower_case_table_names": lowerCase, "innodb_page_size": pageSize}
	if manifest.Variables, err = source.Variables(ctx, d.db); err == nil {
		manifest.Extensions, err = listExtensions(ctx, d.db)
	}
	if err != nil {
		return fmt.Errorf("donor %s: %w", d.Name, err)
	}
	xids, _ := listPrepared(ctx, d.db) // an instance manager before release 0.4.0 has not granted the privilege
	manifest.Warnings = append(manifest.Warnings, mixedFormatsWarning(xids)...)
	return nil
}

const userSchemas = `NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')`
