// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/task"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/timezone"
)

// disabledEngines equals the option of an instance. The binlog has a CREATE TABLE as the client sent it, so a table
// that the cluster created as InnoDB would otherwise be replayed as MyISAM, and arrive empty in the clone.
const disabledEngines = "--disabled-storage-engines=MyISAM,MRG_MyISAM,BLACKHOLE,FEDERATED,ARCHIVE,MEMORY,CSV,EXAMPLE"

// clusterFlags returns the options of a server that clones the task's cluster, or creates data for it.
func (r Runner) clusterFlags() []string {
	if r.Task.Cluster == nil {
		return nil
	}
	return settingFlags(plan.Manifest{Settings: r.Task.Cluster.Settings})
}

// dataFlags returns the options that the restored data needs. The dump of an external server takes the cluster's.
func (w restoration) dataFlags() []string {
	if base := w.plan.Backups[0]; base.Timeline != task.ExternalTimeline {
		return settingFlags(base)
	}
	return w.clusterFlags()
}

// checkSettings refuses a backup whose data the instances of the target cluster could not open.
func (r Runner) checkSettings(backup plan.Manifest) error {
	if r.Task.Kind != task.KindRestore {
		return nil
	}
	for _, s := range []struct{ name, standard string }{{"lower_case_table_names", "0"}, {"innodb_page_size", "16384"}} {
		stored, own := backup.Settings[s.name], cmp.Or(r.Task.Cluster.Settings[s.name], s.standard)
		if stored != "" && stored != own {
			return task.Permanent(fmt.Errorf("backup %s has %s=%s, but the cluster has %s; restore it into a new cluster "+
				"that sets this value in spec.mysql.config", backup.ID, s.name, stored, own))
		}
	}
	return nil
}

// prepareData adds what instances keep outside the binlog: the time zones, which replayed statements may name, and for
// the dump of an external server the defaults of a new cluster.
func (w restoration) prepareData(ctx context.Context, db *sql.DB) error {
	statements, err := timezone.Statements()
	if err != nil {
		return err
	}
	if w.plan.Backups[0].Timeline == task.ExternalTimeline {
		statements = append(statements, mysql.RecordGeneration()...)
	}
	conn, err := db.Conn(ctx)
	if err != nil {
		return fmt.Errorf("prepare the restored data: %w", err)
	}
	defer func() { _ = conn.Close() }() // back to the pool
	for _, statement := range statements {
		if _, err := conn.ExecContext(ctx, statement); err != nil {
			return fmt.Errorf("prepare the restored data: %w", err)
		}
	}
	return nil
}
