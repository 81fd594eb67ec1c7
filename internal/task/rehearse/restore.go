// SPDX-License-Identifier: Apache-2.0

package rehearse

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/statements"
	"github.com/keelson-dev/mysql-operator/internal/mysql/xa"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/source"
	"github.com/keelson-dev/mysql-operator/internal/task/tempserver"
)

// instanceTimeout bounds the reading of one instance.
const instanceTimeout = time.Minute

// restore leaves the statements and the data of the latest point on the work volume.
func (j job) restore(ctx context.Context) error {
	w, err := j.readInstances(ctx)
	if err == nil {
		err = j.save(w)
	}
	if err != nil {
		return err
	}
	return j.OnCopy(ctx, func(server *tempserver.Server) error { return j.keep(ctx, server) })
}

// readInstances fails unless every instance answers. The one that is missing could be the one that the clients use.
func (j job) readInstances(ctx context.Context) (w workload, _ error) {
	if j.Task.Cluster == nil {
		return w, task.Permanent(errors.New("the task names no cluster"))
	}
	cluster, err := source.New(*j.Task.Cluster, j.Task.Timeline.ID)
	if err != nil {
		return w, err
	}
	defer func() { _ = cluster.Close() }() // it has only read, like the pools
	w.Time = time.Now().Unix()
	for _, instance := range slices.Concat(j.Task.Cluster.Instances, j.Task.Rehearsal.ReadReplicas) {
		db, err := cluster.DB(ctx, instance, naming.AccountBackup)
		if err == nil {
			err = w.read(ctx, db)
			_ = db.Close()
		}
		if err != nil {
			return w, fmt.Errorf("ask %s for its statements: %w", instance.Name, err)
		}
	}
	return w, nil
}

func (w *workload) read(ctx context.Context, instance *sql.DB) error {
	ctx, cancel := context.WithTimeout(ctx, instanceTimeout)
	defer cancel()
	samples, unsampled, err := statements.ReadSamples(ctx, instance)
	w.add(samples, unsampled)
	return err
}

// keep shuts the restored server down cleanly, as an upgrade requires, and takes its data.
func (j job) keep(ctx context.Context, server *tempserver.Server) error {
	// They would hold locks, and make MySQL refuse the upgrade. The preflight looks for those of the cluster.
	prepared, err := xa.List(ctx, server.DB)
	for _, xid := range prepared {
		_, failure := server.DB.ExecContext(ctx, "XA ROLLBACK "+xid.String())
		err = errors.Join(err, failure)
	}
	var datadir string
	if err == nil {
		err = server.DB.QueryRowContext(ctx, "SELECT @@datadir").Scan(&datadir)
	}
	if err == nil {
		err = server.Stop(ctx)
	}
	if err == nil {
		err = os.Rename(filepath.Clean(datadir), j.datadir())
	}
	if err != nil {
		return fmt.Errorf("prepare the copy: %w", err)
	}
	return nil
}
