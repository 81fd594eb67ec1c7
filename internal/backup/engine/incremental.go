// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/archive"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/repository"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// incremental stores the transactions that the primary has committed since the newest backup.
func (b clusterBackup) incremental(ctx context.Context, copies []*repository.Repository, manifest *plan.Manifest) error {
	parent, err := b.parent(ctx, copies)
	if err != nil {
		return err
	}
	primary, err := b.primaryWith(ctx, gtid.Set{})
	if err != nil {
		return err
	}
	if err := parent.CheckContinues(primary.Version); err != nil {
		return task.Permanent(err)
	}
	manifest.Parent, manifest.MySQLVersion, manifest.Settings = parent.ID, parent.MySQLVersion, parent.Settings
	manifest.GTIDSet, manifest.Epoch, manifest.Time = primary.Executed, primary.Epoch, time.Now()
	manifest.Variables = primary.Variables
	if manifest.Extensions, err = b.extensionsOf(ctx, primary.Instance); err != nil {
		return err
	}
	b.begin(task.StageUploading, 0)
	return b.uploadStream(ctx, b.upload, manifest, func(ctx context.Context, to io.Writer) error {
		return archive.Capture(ctx, b.client, primary, parent.GTIDSet, to)
	})
}

func (b clusterBackup) extensionsOf(ctx context.Context, instance task.Instance) ([]plan.Extension, error) {
	db, err := b.client.DB(ctx, instance, naming.AccountBackup)
	if err != nil {
		return nil, err
	}
	defer func() { _ = db.Close() }() // only read
	return listExtensions(ctx, db)
}

// parent returns the newest backup that can be restored from every copy.
func (b clusterBackup) parent(ctx context.Context, copies []*repository.Repository) (parent plan.Manifest, err error) {
	var histories []plan.History
	for _, repo := range copies {
		h, err := repo.Inspect(ctx, b.Task.Timeline)
		if err != nil {
			return plan.Manifest{}, err
		}
		histories = append(histories, h)
		var found bool
		if parent, found = plan.Parent(histories); !found {
			return plan.Manifest{}, task.Permanent(fmt.Errorf("%s has no backup of the cluster's current data for an "+
				"incremental backup to build on; take a full backup to the same paths first", repo))
		}
	}
	return parent, nil
}
