// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/repository"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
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
	// catchUpTimeout is how long a donor may take to apply what was committed before the backup began, before the
	// next one is tried. It is also how long the donor may apply nothing.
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

// withDonor leases a donor. The context of use ends if the donor takes the lease back. recipientLimit is the memory
// limit of the container that starts on a clone, or 0.
func (b clusterBackup) withDonor(ctx context.Context, recipientLimit int64, use func(context.Context, donor) error) error {
	lease := func(ctx context.Context, i task.Instance) (source.Lease, error) {
		return b.client.Lease(ctx, i, recipientLimit)
	}
	if b.Task.Backup.Method == plan.Logical {
		lease = b.client.LeaseForDump
	}
	d, err := b.chooseDonor(ctx, func(d *donor) (err error) {
		if err = b.client.WriteCAFile(ctx, d.Instance, b.donorCAFile()); err == nil {
			d.lease, err = lease(ctx, d.Instance)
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
	return firstDonor(b.Task.Backup.Donors, primary.Instance.Name, func(name string, lastResort bool) (donor, error) {
		d, err := b.connectDonor(ctx, name, func(d *donor) error {
			lacking := func() (int64, error) { return d.lacking(ctx, primary.Executed) }
			if err := awaitCatchUp(lacking, lastResort, b.Report); err != nil {
				return err
			}
			return prepare(d)
		})
		if err == nil {
			b.Log.Info("Chose donor", naming.LogInstance, name)
		}
		return d, err
	})
}

// errCatchingUp means that a donor is behind, but is applying transactions.
var errCatchingUp = errors.New("it is still catching up")

// firstDonor tries the donors in order. If none is ready, it returns to those that were catching up. The primary
// is added if a replica lacks space for relay logs, because every retry would otherwise be aborted in the same way. The
// error is permanent if every donor lacks memory, so that no retries delay its report.
func firstDonor(names []string, primary string, try func(name string, lastResort bool) (donor, error)) (donor, error) {
	var refusals []string
	lackMemory := len(names) > 0
	for i, queue := 0, slices.Clone(names); i < len(queue); i++ {
		switch d, err := try(queue[i], i >= len(names)); {
		case err == nil || task.IsPermanent(err):
			return d, err
		case errors.Is(err, errCatchingUp):
			queue = append(queue, queue[i])
		case source.LacksSpace(err) && !slices.Contains(queue, primary):
			queue = append(queue, primary)
			fallthrough
		default:
			refusals = append(refusals, queue[i]+": "+err.Error())
			lackMemory = lackMemory && errors.As(err, new(wire.MemoryError))
		}
	}
	err := fmt.Errorf("no instance can serve the backup: %s", strings.Join(refusals, "; "))
	if lackMemory {
		err = task.Permanent(err)
	}
	return donor{}, err
}

func (b clusterBackup) connectDonor(ctx context.Context, name string, prepare func(*donor) error) (d donor, err error) {
	if d.Instance, err = b.Task.Cluster.Instance(name); err != nil {
		return donor{}, err
	}
	if d.db, err = b.client.DB(ctx, d.Instance, naming.AccountBackup); err != nil {
		return donor{}, err
	}
	if err = prepare(&d); err != nil {
		return donor{}, errors.Join(err, d.db.Close())
	}
	return d, nil
}

// donorCAFile returns the file with the CAs that verify the leased donor.
func (b clusterBackup) donorCAFile() string { return filepath.Join(b.Task.WorkDir, "donor-ca.crt") }

// lacking waits for a set, and returns how many of its transactions the donor has not applied. It waits only a second,
// so that no statement outlasts the connection's read timeout.
func (d donor) lacking(ctx context.Context, committed gtid.Set) (int64, error) {
	var timedOut bool
	err := d.db.QueryRowContext(ctx, `SELECT WAIT_FOR_EXECUTED_GTID_SET(?, 1)`, committed.String()).Scan(&timedOut)
	if err != nil || !timedOut {
		return 0, err
	}
	var text string
	if err := d.db.QueryRowContext(ctx, `SELECT @@GLOBAL.gtid_executed`).Scan(&text); err != nil {
		return 0, err
	}
	executed, err := gtid.Parse(text)
	return committed.Subtract(executed).Count(), err
}

// awaitCatchUp waits until a donor lacks nothing: for catchUpTimeout, or as a last resort while its backlog shrinks.
func awaitCatchUp(lacking func() (int64, error), lastResort bool, report *task.Reporter) error {
	began := time.Now()
	advanced, least := began, int64(math.MaxInt64)
	for {
		n, err := lacking()
		if err != nil || n == 0 {
			return err
		}
		if n < least {
			advanced, least = time.Now(), n
			report.Steps.Add(1)
		}
		switch {
		case time.Since(advanced) >= max(catchUpTimeout, advanced.Sub(began)/10): // a long backlog has long transactions
			return fmt.Errorf("it lacks %d transactions and has applied none for %s; check its replication with kubectl mysql why",
				n, time.Since(advanced).Round(time.Second))
		case !lastResort && time.Since(began) >= catchUpTimeout:
			return errCatchingUp
		}
	}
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
			return fmt.Errorf("the lease of donor %s ended: %w: %w", d.Name, d.lease.Cause(), err)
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
	manifest.Donor, manifest.Settings = d.Name, map[string]string{"lower_case_table_names": lowerCase, "innodb_page_size": pageSize}
	if manifest.Variables, err = source.Variables(ctx, d.db); err == nil {
		manifest.Extensions, err = listExtensions(ctx, d.db)
	}
	if err != nil {
		return fmt.Errorf("donor %s: %w", d.Name, err)
	}
	return nil
}

const userSchemas = `NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')`
