// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/mysql/timezone"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// disabledEngines equals the option of an instance. The binlog has a CREATE TABLE as the client sent it, so a table
// that the cluster created as InnoDB would otherwise be replayed as MyISAM, and arrive empty in the clone.
const disabledEngines = "--disabled-storage-engines=MyISAM,MRG_MyISAM,BLACKHOLE,FEDERATED,ARCHIVE,MEMORY,CSV,EXAMPLE"

// dataFlags returns the options that the restored data needs. The dump of an external server takes the cluster's fixed
// settings.
func (w *restoration) dataFlags(variables map[string]string) []string {
	base := w.plan.Backups[0]
	if base.Timeline == task.ExternalTimeline && w.Task.Cluster != nil {
		return mycnf.DataFlags(w.Task.Cluster.Settings, variables)
	}
	return mycnf.DataFlags(base.Settings, variables)
}

// baseVariables returns the variables that the full backup was written with. Without a record, those of the cluster
// are the best guess, and the ones that it will answer queries with.
func (w *restoration) baseVariables() map[string]string {
	if recorded := w.plan.BaseVariables(); recorded != nil || w.Task.Cluster == nil {
		return recorded
	}
	return w.Task.Cluster.Variables
}

// compareVariables warns if the target cluster would answer queries differently than the source. It does not refuse,
// because the user may have changed the setting on purpose.
func (w *restoration) compareVariables(source map[string]string) {
	if w.Task.Kind != task.KindRestore {
		return
	}
	if differences := mycnf.AnswerDifferences(source, w.Task.Cluster.Variables); len(differences) > 0 {
		w.warn("the cluster's settings differ from the source's, so queries can give other answers; to get the same, " +
			"set " + strings.Join(differences, ", ") + " in spec.mysql.config before the data is used")
	}
}

// keepNativeKeys records that InnoDB has enforced the source's foreign keys. The backup lacks that record if the source
// got it later, or had the setting in its spec.
func (w *restoration) keepNativeKeys(ctx context.Context, db *sql.DB, source map[string]string) error {
	native := source[mycnf.NativeKeys]
	if w.Task.Kind != task.KindRestore || native == "0" || native == "" && !strings.HasPrefix(w.plan.Backups[0].MySQLVersion, "8.") {
		return nil
	}
	return inSession(ctx, db, mysql.RecordNativeKeys())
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

// prepareData adds the time zones, which instances keep outside the binlog and which replayed statements may name, and
// then executes further statements.
func prepareData(ctx context.Context, db *sql.DB, further ...string) error {
	statements, err := timezone.Statements()
	if err != nil {
		return err
	}
	if err := inSession(ctx, db, slices.Concat(statements, further)...); err != nil {
		return fmt.Errorf("prepare the restored data: %w", err)
	}
	return nil
}
