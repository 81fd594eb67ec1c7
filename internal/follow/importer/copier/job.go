// SPDX-License-Identifier: Apache-2.0

package copier

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/go-logr/logr"

	"github.com/keelson-dev/mysql-operator/internal/backup/datadir"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/check"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/imported"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/outside"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/source"
	"github.com/keelson-dev/mysql-operator/internal/task/tempserver"
	"github.com/keelson-dev/mysql-operator/internal/task/watchdog"
)

// Runner runs task.KindImportCheck or task.KindImportCopy.
type Runner struct {
	Task     task.Task
	Programs tempserver.Programs
	Report   *task.Reporter
	Log      logr.Logger
}

// job is the state of one run.
type job struct {
	Runner
	source   *outside.Server
	facts    check.Source
	cluster  check.Cluster
	zones    check.Zones
	findings task.ImportFindings
	// limits are those that a logical copy finds in rows.
	limits tables.Limits
	// server is nil until it is started, and db is a pool for it.
	server *tempserver.Server
	db     tables.Target
}

// Run serves the findings, and the copy if there is one, until the context ends.
func (r Runner) Run(ctx context.Context) error {
	sample := func() watchdog.Sample {
		return watchdog.Sample{Progress: r.Report.Status().Progress, Transferred: watchdog.Transferred()}
	}
	err := watchdog.Run(ctx, sample, (&job{Runner: r}).run)
	if err != nil {
		r.Report.Update(func(s *task.Status) { s.Error = err.Error() })
	}
	return err
}

func (j *job) run(ctx context.Context) error {
	defer j.close()
	j.begin(task.StageChecking, 0)
	err := j.check(ctx)
	switch {
	case err != nil || len(j.findings.Blockers) > 0:
	case j.Task.Kind == task.KindImportCopy:
		j.publish()
		err = j.copy(ctx)
	case j.findings.Method == check.Logical:
		err = j.rehearse(ctx)
	}
	if err != nil {
		return err
	}
	j.publish()
	j.begin(task.StageServing, 0)
	return j.serve(ctx)
}

func (j *job) serve(ctx context.Context) error {
	var exited <-chan struct{}
	if j.server != nil {
		exited = j.server.Exited()
	}
	select {
	case <-ctx.Done():
	case <-exited:
	}
	if ctx.Err() != nil {
		return nil //nolint:nilerr // the Job is deleted when it is no longer needed
	}
	return j.server.ExitError()
}

func (j *job) begin(stage string, total int64) {
	j.Log.Info("Stage started", "stage", stage)
	j.Report.Begin(stage, total)
}

func (j *job) publish() { j.Report.Update(func(s *task.Status) { s.Import = new(j.findings) }) }

func (j *job) close() {
	if j.source != nil {
		_ = j.source.DB.Close() // it has only read
	}
	j.kill()
}

func (j *job) check(ctx context.Context) error {
	own, err := j.Programs.Version(ctx)
	if err != nil {
		return err
	}
	t := j.Task
	j.cluster = check.Cluster{
		Version: own, Config: t.Import.Config, Fixed: t.Cluster.Settings, VolumeBytes: t.Import.VolumeBytes,
		Database: t.Cluster.Database, Owner: t.Cluster.Owner, RequiresTLS: t.Import.RequiresTLS, Method: t.Import.Method,
		SourceHost:     t.External.Host,
		VerifiesSource: strings.HasPrefix(t.External.SSLMode, "VERIFY_"), Accepted: t.Import.AcceptDifferences,
	}
	credentials, err := outside.ReadCredentials(t)
	if err != nil {
		return err
	}
	if j.source, err = outside.Connect(ctx, *t.External, credentials); err != nil {
		j.findings.Blockers = []string{err.Error()}
		return nil //nolint:nilerr // it is the result
	}
	if j.facts, err = j.source.Inspect(ctx); err != nil {
		return err
	}
	j.findings = task.ImportFindings{Version: j.source.Version.String(), Blockers: check.Access(j.facts)}
	if len(j.findings.Blockers) == 0 {
		j.findings.Blockers, j.findings.Warnings = check.Blockers(j.facts, j.cluster), check.Warnings(j.facts, j.cluster)
		j.findings.Method, _ = check.Method(j.facts, j.cluster)
		j.zones = j.cluster.Zones(j.facts)
		j.review(check.Differences(j.facts, j.cluster)...)
	}
	return nil
}

// review adds the findings for what cannot be copied exactly. Only the log names every object.
func (j *job) review(differences ...check.Difference) {
	for _, d := range differences {
		j.Log.Info("An object cannot be copied exactly", "warning", d.Name()+": "+d.Cause)
	}
	blockers, warnings := j.cluster.Review(differences...)
	j.findings.Blockers, j.findings.Warnings = append(j.findings.Blockers, blockers...), append(j.findings.Warnings, warnings...)
}

// rehearse creates every definition on the cluster's version, which finds reserved words and removed features.
func (j *job) rehearse(ctx context.Context) error {
	j.begin(task.StageCreatingTables, 0)
	if err := j.startEmpty(ctx); err != nil {
		return err
	}
	s, err := readSchema(ctx, j.source)
	if err != nil {
		return err
	}
	return errors.Join(j.createTables(ctx, s), j.createPrograms(ctx, s))
}

func (j *job) copy(ctx context.Context) error {
	if j.findings.Method == check.Clone {
		origin, err := j.clone(ctx)
		if err == nil {
			return j.finish(ctx, origin)
		}
		if j.cluster.Method == check.Clone {
			return fmt.Errorf("%w; correct that, or set spec.import.method to Auto", err)
		}
		j.findings.Method = check.Logical
		j.findings.Warnings = append(j.findings.Warnings, "the source is copied row by row after this error: "+err.Error())
		j.publish()
	}
	origin, err := j.copyLogically(ctx)
	if err == nil && j.facts.XA.Differences() == nil { // a client may have begun to use XA after the check
		j.facts.XA, err = j.source.XA(ctx)
		j.review(j.facts.XA.Differences()...)
	}
	if err != nil || len(j.findings.Blockers) > 0 {
		return err
	}
	return j.finish(ctx, origin)
}

// finish adds the accounts and the origin. The first instance can log in only after that.
func (j *job) finish(ctx context.Context, origin imported.Origin) error {
	target := j.cluster.Accounts()
	origin.Accounts, origin.RunsEvents = target.Records(j.facts.Accounts), j.facts.On("event_scheduler")
	origin.SystemZone = j.zones.System
	warnings, err := imported.ApplyAccounts(ctx, j.db.DB, target.Changes(nil, j.facts.Accounts))
	if err != nil {
		return err
	}
	j.findings.Warnings = append(j.findings.Warnings, warnings...)
	if err := errors.Join(origin.Store(ctx, j.db.DB), tables.Exec(ctx, j.db, mysql.RecordGeneration()...), j.addOwnAccounts(ctx)); err != nil {
		return err
	}
	size, err := datadir.Size(j.directory())
	j.Report.Update(func(s *task.Status) {
		s.Restore = &task.RestoreResult{GTIDSet: origin.GTIDSet.String(), DataBytes: size}
	})
	return err
}

func (j *job) addOwnAccounts(ctx context.Context) error {
	credentials, errBackup := source.ReadCredentials(j.Task.Cluster.CredentialsDir)
	owner, errOwner := os.ReadFile(j.Task.Restore.OwnerPasswordFile)
	importer, errImporter := os.ReadFile(j.Task.Import.ImporterPasswordFile)
	if err := errors.Join(errBackup, errOwner, errImporter); err != nil {
		return fmt.Errorf("read the cluster's passwords: %w", err)
	}
	if err := imported.CreateImporter(ctx, j.db.DB, j.cluster.Version, string(importer)); err != nil {
		return fmt.Errorf("create the account %s: %w", naming.AccountImporter, err)
	}
	return mysql.SetRestoredAccounts(ctx, j.server.DB, j.cluster.Database, mysql.Accounts{
		BackupUser: naming.AccountBackup, BackupPassword: credentials.BackupPassword,
		Owner: j.cluster.Owner, OwnerPassword: strings.TrimSpace(string(owner)), SecretUser: naming.AccountSecret,
	})
}
