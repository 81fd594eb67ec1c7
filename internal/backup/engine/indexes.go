// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"database/sql"
	"errors"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/indexes"
	"github.com/keelson-dev/mysql-operator/internal/backup/undo"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/source"
	"github.com/keelson-dev/mysql-operator/internal/task/tempserver"
)

// onInstances runs a task on indexes with a pool for each instance, and reports its result.
func (r Runner) onInstances(ctx context.Context, work func(*source.Client, map[string]*sql.DB) (*task.IndexesResult, error)) error {
	if r.Task.Indexes == nil || r.Task.Cluster == nil {
		return task.Permanent(errors.New("the task names no indexes or no cluster"))
	}
	cluster, err := source.New(*r.Task.Cluster, r.Task.Timeline.ID)
	if err != nil {
		return err
	}
	pools := map[string]*sql.DB{}
	defer func() {
		_ = cluster.Close() // it has only read, like the pools
		for _, db := range pools {
			_ = db.Close()
		}
	}()
	for _, instance := range slices.Concat(r.Task.Cluster.Instances, r.Task.Indexes.ReadReplicas) {
		db, err := cluster.DB(ctx, instance, naming.AccountBackup)
		if err != nil {
			return err
		}
		pools[instance.Name] = db
	}
	r.begin(task.StageComparing, 0)
	result, err := work(cluster, pools)
	r.Report.Update(func(s *task.Status) { s.Indexes = result })
	return err
}

func (r Runner) countStep() { r.Report.Update(func(s *task.Status) { s.Bytes++ }) }

func (r Runner) proveIndexes(ctx context.Context, server *tempserver.Server) error {
	return r.onInstances(ctx, func(_ *source.Client, pools map[string]*sql.DB) (*task.IndexesResult, error) {
		workload, err := indexes.ReadWorkload(ctx, pools)
		if err != nil {
			return nil, err
		}
		return indexes.Copy{Admin: server.DB, Socket: server.Socket, Progress: r.countStep}.Prove(ctx, *r.Task.Indexes, workload)
	})
}

func (r Runner) createIndex(ctx context.Context) error {
	wait := func(ctx context.Context, d time.Duration) error {
		r.countStep()
		backoff.Sleep(ctx, d)
		return ctx.Err()
	}
	return r.onInstances(ctx, func(c *source.Client, pools map[string]*sql.DB) (*task.IndexesResult, error) {
		cluster := undo.Cluster{Client: c, Instances: r.Task.Cluster.Instances, PasswordFile: r.Task.Indexes.PasswordFile}
		return indexes.Creation{
			Indexes: *r.Task.Indexes, Instances: pools, Connect: cluster.Connect, Wait: wait,
			Building: func() { r.begin(task.StageBuilding, 0) },
		}.Run(ctx)
	})
}
