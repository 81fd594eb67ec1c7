// SPDX-License-Identifier: Apache-2.0

package copier

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/check"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/control"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
	"github.com/keelson-dev/mysql-operator/internal/mysql/timezone"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/testing/copytest"
	"github.com/keelson-dev/mysql-operator/internal/testing/legacy"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

func TestGeneratedSchemasSurviveALogicalImport(t *testing.T) {
	copytest.Run(t, "import", func(t *testing.T, b *copytest.Batch) {
		t.Helper()
		importGenerated(t, b, check.Logical, legacy.Options{Bin: sourceBin(t), Flags: copytest.Choose(b, nil, legacy.WithGTIDs())})
	})
}

func TestGeneratedSchemasSurviveAnImportByClone(t *testing.T) {
	copytest.Run(t, "clone", func(t *testing.T, b *copytest.Batch) {
		t.Helper()
		importGenerated(t, b, check.Clone, legacy.Options{Bin: mysqld.Bin(t), Flags: legacy.WithGTIDs("--plugin-load-add=mysql_clone.so")})
	})
}

// generatedImport takes a batch from the check to the cutover.
type generatedImport struct {
	*rig
	batch   *copytest.Batch
	copied  copytest.Copy
	repairs []mysqlv1.ImportMismatch
}

func importGenerated(t *testing.T, b *copytest.Batch, method string, o legacy.Options) {
	t.Helper()
	g := &generatedImport{rig: newRig(t, startInZone(t, o, b.Zone())), batch: b}
	g.task.Import.Method, g.task.Import.Config[mycnf.TimeZone] = method, b.Zone()
	g.task.Cluster.Variables = map[string]string{mycnf.TimeZone: b.Zone()}
	b.Outside = true
	b.Create(t, g.source.DB)
	b.WhilePrepared(t, func() { g.copySource(t) })
	g.follow(t)
	g.awaitVerified(t)
	b.Change(t)
	g.catchUp(t)
	g.awaitVerified(t)
	g.cutOver(t)
	// This one does not excuse a difference, because the cutover compares its columns again.
	g.copied.Reports = slices.DeleteFunc(g.copied.Reports, func(text string) bool { return strings.Contains(text, check.SessionTimeZone) })
	b.Check(t, g.copied)
}

// startInZone starts a source whose host has a time zone.
func startInZone(t *testing.T, o legacy.Options, zone string) *legacy.Server {
	t.Helper()
	o.Env = []string{"TZ=" + zone}
	s := legacy.Start(t, o)
	if !strings.HasPrefix(s.Value(t, "SELECT @@version"), "5.") {
		zones, err := timezone.Statements()
		must(t, err)
		s.Exec(t, strings.Join(zones, ";"))
	}
	return s
}

// copySource accepts every difference that the Job would name in a blocker, and keeps those names.
func (g *generatedImport) copySource(t *testing.T) {
	t.Helper()
	for _, s := range g.batch.Schemas {
		g.task.Import.AcceptDifferences = append(g.task.Import.AcceptDifferences, s.Database+".*")
	}
	g.jobLog = g.copied.Warnings()
	g.start(t, task.KindImportCopy)
	if err := g.reaches(t, task.StageServing); err != nil {
		g.abort(t, err.Error())
	}
	found := *g.job.Report.Status().Import
	if len(found.Blockers) > 0 {
		g.abort(t, found.Blockers...)
	}
	g.copied.Path, g.copied.DB = fmt.Sprintf("%s import from %s to %s", found.Method, found.Version, mysqld.Version(t)), g.primary()
	for _, warning := range found.Warnings {
		if strings.HasPrefix(warning, "accepted for ") { // other warnings name tables that must be exact
			g.copied.Reports = append(g.copied.Reports, warning)
		}
	}
}

func (g *generatedImport) abort(t *testing.T, causes ...string) {
	t.Helper()
	for _, cause := range causes {
		g.batch.Fail(t, cause)
	}
	t.FailNow()
}

// proceed is sync, but fails at once if the import stalls.
func (g *generatedImport) proceed(t *testing.T, until func(control.Report) bool) control.Report {
	t.Helper()
	return g.sync(t, func(report control.Report) bool {
		if report.Problem != "" && !report.Temporary {
			g.abort(t, "the import stalls: "+report.Problem)
		}
		for _, m := range cmp.Or(report.Verification, &mysqlv1.ImportVerification{}).Repairs {
			if !slices.Contains(g.repairs, m) {
				g.repairs = append(g.repairs, m)
				t.Logf("repaired %s: %s", m.Table, m.Message)
			}
		}
		return until(report)
	})
}

// awaitVerified does not ask for a new comparison, as no user would.
func (g *generatedImport) awaitVerified(t *testing.T) {
	t.Helper()
	report := g.proceed(t, func(report control.Report) bool {
		v := report.Verification
		return v != nil && (v.CompletionTime != nil || len(v.Unrepairable()) > 0)
	})
	for _, m := range report.Verification.Unrepairable() {
		g.batch.Fail(t, "the import cannot cut over: "+m.Table+": "+m.Message)
	}
}

func (g *generatedImport) catchUp(t *testing.T) {
	t.Helper()
	g.source.Exec(t, "CREATE DATABASE caught_up")
	g.proceed(t, func(control.Report) bool {
		rows, err := tables.Query(t.Context(), g.primary(), "SHOW DATABASES LIKE 'caught_up'")
		must(t, err)
		return len(rows) > 0
	})
}

func (g *generatedImport) cutOver(t *testing.T) {
	t.Helper()
	g.request.WantsCutover = true
	g.awaitVerified(t)
	g.copied.Reports = append(g.copied.Reports, g.proceed(t, func(control.Report) bool { return true }).Warnings...)
	report := g.step(t, mysqlv1.ImportFencing)
	if !report.Done {
		g.batch.Fail(t, "the cutover fails: "+report.Problem)
		return
	}
	must(t, tables.Exec(t.Context(), g.primary(), "STOP REPLICA", "SET GLOBAL read_only = OFF"))
	stored := &g.request.Status
	stored.Step, stored.Cutover.FinalPosition = mysqlv1.ImportOpening, report.Final.Position
	g.proceed(t, func(report control.Report) bool {
		stored.Warnings = report.Warnings
		return report.Done
	})
}
