// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"slices"

	"github.com/go-logr/logr"

	"github.com/keelson-dev/mysql-operator/internal/backup/archive"
	"github.com/keelson-dev/mysql-operator/internal/backup/objectstore"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/repository"
	"github.com/keelson-dev/mysql-operator/internal/support/cgroup"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/tempserver"
)

// Runner runs one task.
type Runner struct {
	Task     task.Task
	Programs tempserver.Programs
	Report   *task.Reporter
	Log      logr.Logger
	// Cgroup replaces cgroup.Container unless it is empty.
	Cgroup cgroup.Dir
}

func (r Runner) container() cgroup.Dir { return cmp.Or(r.Cgroup, cgroup.Container) }

// Run runs the task and records its outcome in the report.
func (r Runner) Run(ctx context.Context) error {
	r.begin(task.StageStarting, 0)
	err := r.supervise(ctx)
	if err != nil {
		_, refused := errors.AsType[plan.RefusalError](err)
		permanent := refused || task.IsPermanent(err) || errors.Is(err, objectstore.ErrConfiguration)
		r.Report.Update(func(s *task.Status) { s.Error, s.Permanent = err.Error(), permanent })
	}
	return err
}

func (r Runner) dispatch(ctx context.Context) error {
	if r.Task.Kind == task.KindTablesCleanup {
		return r.dropStaging(ctx)
	}
	copies, err := r.open(ctx)
	if err != nil {
		return err
	}
	return r.inWorkDir(func(r Runner) error { return r.runOn(ctx, copies) })
}

// inWorkDir runs work with a directory of its own on the work volume.
func (r Runner) inWorkDir(work func(Runner) error) (err error) {
	if r.Task.Staged() {
		return r.inStaging(work)
	}
	if r.Task.WorkDir, err = os.MkdirTemp(r.Task.WorkDir, "task"); err != nil {
		return fmt.Errorf("create work directory: %w", err)
	}
	defer func() { _ = os.RemoveAll(r.Task.WorkDir) }() // the volume is deleted with the pod anyway
	return work(r)
}

func (r Runner) runOn(ctx context.Context, copies []*repository.Repository) error {
	switch r.Task.Kind {
	case task.KindBackup:
		return r.backup(ctx, copies)
	case task.KindDelete:
		return r.delete(ctx, copies)
	case task.KindArchive:
		return archive.Run(ctx, r.Task, copies[0], r.Report, r.Log)
	case task.KindRestore, task.KindDrill, task.KindTables, task.KindIndexProof:
		return r.restore(ctx, copies[0])
	case task.KindInspect:
		return r.inspect(ctx, copies[0])
	case task.KindReport:
		return copies[0].PutReport(ctx, r.Task.Report)
	case task.KindTablesCleanup, task.KindImportCheck, task.KindImportCopy, task.KindFeed, task.KindSite, task.KindIndexCreate:
		// These have no store.
	}
	return task.Permanent(fmt.Errorf("unknown task kind %q", r.Task.Kind))
}

func (r Runner) begin(stage string, total int64) {
	r.Log.Info("Stage started", "stage", stage)
	r.Report.Begin(stage, total)
}

// Repository returns the task's directory in its first store.
func (r Runner) Repository(ctx context.Context) (*repository.Repository, error) {
	copies, err := r.open(ctx)
	if err != nil {
		return nil, err
	}
	return copies[0], nil
}

// open returns the repository in each store.
func (r Runner) open(ctx context.Context) ([]*repository.Repository, error) {
	if len(r.Task.Stores) == 0 {
		return nil, task.Permanent(errors.New("the task has no storage path"))
	}
	keys, err := repository.LoadKeys(r.Task.IdentityFile)
	if err != nil {
		return nil, err
	}
	var copies []*repository.Repository
	for _, s := range r.Task.Stores {
		store, err := objectstore.Open(objectstore.Config(s))
		if err != nil {
			return nil, task.Permanent(err)
		}
		namespace := r.Task.Namespace
		if r.Task.Restore != nil && r.Task.Restore.AnyNamespace {
			if namespace, err = findNamespace(ctx, store, namespace, r.Task.Source); err != nil {
				return nil, err
			}
		}
		copies = append(copies, repository.New(store, namespace, r.Task.Source, keys).WithSnapshots(r.Task.SnapshotsFile))
	}
	return copies, nil
}

// findNamespace returns the preferred namespace if it has backups of the source, or else the only one that has.
func findNamespace(ctx context.Context, store objectstore.Store, preferred, source string) (string, error) {
	if own, err := backedUpClusters(ctx, store, preferred); err != nil || slices.Contains(own, source) {
		return preferred, err
	}
	namespaces, err := store.Directories(ctx, "")
	if err != nil {
		return "", err
	}
	var matching, all []string
	for _, namespace := range namespaces {
		sources, err := backedUpClusters(ctx, store, namespace)
		if err != nil {
			return "", err
		}
		if slices.Contains(sources, source) {
			matching = append(matching, namespace)
		}
		for _, name := range sources {
			all = append(all, namespace+"/"+name)
		}
	}
	if len(matching) != 1 {
		const shown = 20
		return "", task.Permanent(fmt.Errorf("%s has %d clusters named %s; check storagePath, or set sourceCluster to "+
			"one of those that it has: %q", store, len(matching), source, all[:min(len(all), shown)]))
	}
	return matching[0], nil
}

// backedUpClusters returns the clusters of a namespace, except those that have stored only diagnosis reports.
func backedUpClusters(ctx context.Context, store objectstore.Store, namespace string) (clusters []string, err error) {
	names, err := store.Directories(ctx, namespace)
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		content, err := store.Directories(ctx, path.Join(namespace, name))
		if err != nil {
			return nil, err
		}
		if !slices.Equal(content, []string{task.ReportDirectory}) {
			clusters = append(clusters, name)
		}
	}
	return clusters, nil
}
