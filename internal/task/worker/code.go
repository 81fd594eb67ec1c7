// SPDX-License-Identifier: Apache-2.0

package worker

import (
	"context"
	"fmt"
	"net"
	"strconv"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/indexes"
	"github.com/keelson-dev/mysql-operator/internal/backup/engine"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/agent"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/copier"
	siteagent "github.com/keelson-dev/mysql-operator/internal/follow/site/agent"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/rehearse"
	"github.com/keelson-dev/mysql-operator/internal/task/tempserver"
)

// Code is what a pod runs. One of its fields is set.
type Code struct {
	// Run reports through the runner's Report.
	Run engine.Work
	// Serve is for an agent, which answers the operator's requests itself.
	Serve func(context.Context, engine.Runner, net.Listener) error
}

// Of returns the code of a kind. That of an unknown kind fails.
func Of(kind task.Kind) Code {
	if code, known := table()[kind]; known {
		return code
	}
	return job(func(context.Context, engine.Runner) error {
		return task.Permanent(fmt.Errorf("unknown task kind %q", kind))
	})
}

func job(work engine.Work) Code { return Code{Run: engine.Reported(engine.Supervised(work))} }

func table() map[task.Kind]Code {
	return map[task.Kind]Code{
		task.KindBackup:        job(engine.Backup),
		task.KindDelete:        job(engine.Delete),
		task.KindInspect:       job(engine.Inspect),
		task.KindReport:        job(storeReport),
		task.KindDrill:         job(engine.Drill),
		task.KindRestore:       job(engine.Restore),
		task.KindTables:        job(engine.RestoreTables),
		task.KindTablesCleanup: job(engine.DropStaging),
		task.KindIndexProof:    job(proveIndexes),
		task.KindIndexCreate:   job(createIndex),
		task.KindRehearsal:     job(rehearse.Run),
		task.KindImportCheck:   {Run: readSource},
		task.KindImportCopy:    {Run: readSource},
		task.KindArchive:       {Run: engine.Reported(engine.Archive)}, // it never ends; the operator reports its lag
		task.KindFeed:          {Serve: serveFeed},
		task.KindSite:          {Serve: serveSite},
	}
}

func storeReport(ctx context.Context, r engine.Runner) error {
	repo, err := r.Repository(ctx)
	if err != nil {
		return err
	}
	return repo.PutReport(ctx, r.Task.Report)
}

func proveIndexes(ctx context.Context, r engine.Runner) error {
	return r.OnCopy(ctx, func(server *tempserver.Server) error {
		return indexes.Job{Task: r.Task, Report: r.Report, Log: r.Log}.Prove(ctx, server.DB, server.Socket)
	})
}

func createIndex(ctx context.Context, r engine.Runner) error {
	return indexes.Job{Task: r.Task, Report: r.Report, Log: r.Log}.Create(ctx)
}

func readSource(ctx context.Context, r engine.Runner) error {
	return copier.Runner{Task: r.Task, Programs: r.Programs, Report: r.Report, Log: r.Log}.Run(ctx)
}

func serveFeed(ctx context.Context, r engine.Runner, listener net.Listener) error {
	return (&agent.Agent{Task: r.Task, FeedAddress: ":" + strconv.Itoa(naming.PortMySQL), Log: r.Log}).Run(ctx, listener)
}

func serveSite(ctx context.Context, r engine.Runner, listener net.Listener) error {
	return (&siteagent.Agent{Task: r.Task, Log: r.Log}).Run(ctx, listener)
}
