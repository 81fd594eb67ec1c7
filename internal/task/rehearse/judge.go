// SPDX-License-Identifier: Apache-2.0

package rehearse

import (
	"fmt"
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/statements"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// The kinds of findings.
const (
	kindError   = "NewError"
	kindResult  = "OtherResult"
	kindRows    = "MoreRowsRead"
	kindTimeout = "Timeout"
)

// A statement reads more rows if it reads moreFactor times as many, and at least moreRows more.
const moreFactor, moreRows = 2, 1000

// outcome is how a statement has behaved on one version.
type outcome struct {
	// Error is the number of the server's error, or zero.
	Error    uint16 `json:"error"`
	TimedOut bool   `json:"timedOut"`
	RowsRead int64  `json:"rowsRead"`
	// Answer is that of the probe, if Answered.
	Answer   answer `json:"answer"`
	Answered bool   `json:"answered"`
}

// understood reports whether the server has at least parsed the statement. A sampled write usually conflicts with the
// rows that it has left in the cluster, and the copy's account lacks the privileges of an administrator.
func (o outcome) understood() bool {
	const duplicateKey, referencedRow, noParentRow, privilegeMissing = 1062, 1451, 1452, 1227
	return !o.TimedOut && slices.Contains([]uint16{0, duplicateKey, referencedRow, noParentRow, privilegeMissing}, o.Error)
}

// judge returns the kind of finding for the outcome on the new version, or "".
func (t trial) judge(after outcome) string {
	switch before := *t.Before; {
	case after.TimedOut:
		return kindTimeout
	case !after.understood(), after.Error != 0 && before.Error == 0:
		return kindError
	case before.Error != 0:
		return ""
	case after.Answered && after.Answer != before.Answer:
		return kindResult
	case t.CountsRows && after.RowsRead >= max(moreFactor*before.RowsRead, before.RowsRead+moreRows):
		return kindRows
	}
	return ""
}

// repeats reports whether another run has the same finding. An error or a plan can depend on chance.
func (t trial) repeats(first, again outcome) bool {
	kind := t.judge(first)
	return t.judge(again) == kind && (kind != kindResult || again.Answer == first.Answer)
}

// finding describes an outcome that judge has a kind for.
func (t trial) finding(after outcome, errorName string) task.RehearsalFinding {
	f := task.RehearsalFinding{
		Kind: t.judge(after), Database: t.Sample.Schema, Digest: t.Sample.Digest, Statement: statements.Printable(t.Sample.Text),
	}
	switch before := t.Before; {
	case f.Kind == kindTimeout:
		f.Detail = fmt.Sprintf("runs for more than %s instead of less than %s", upgradedLimit, baselineLimit)
	case f.Kind == kindError:
		f.Detail = fmt.Sprintf("fails with error %d (%s)", after.Error, errorName)
	case f.Kind == kindRows:
		f.Detail = fmt.Sprintf("reads %d rows instead of %d", after.RowsRead, before.RowsRead)
	case after.Answer.Columns == 0:
		f.Detail = fmt.Sprintf("changes %d rows instead of %d", after.Answer.Rows, before.Answer.Rows)
	case after.Answer.Rows != before.Answer.Rows:
		f.Detail = fmt.Sprintf("returns %d rows instead of %d", after.Answer.Rows, before.Answer.Rows)
	default:
		f.Detail = "returns other values"
	}
	return f
}

// tally adds up the result.
type tally struct {
	coverage task.RehearsalCoverage
	findings []task.RehearsalFinding
}

func newTally(w workload) *tally {
	c := task.RehearsalCoverage{Statements: int64(len(w.Trials)), Executions: w.Unsampled, UnsampledExecutions: w.Unsampled}
	for _, t := range w.Trials {
		c.Executions += t.Sample.Executions
	}
	return &tally{coverage: c}
}

func (y *tally) count(t trial, after outcome) {
	y.coverage.RehearsedStatements++
	y.coverage.RehearsedExecutions += t.Sample.Executions
	if after.Answered {
		y.coverage.ComparedStatements++
	}
}

func (y *tally) result(upgradeSeconds int64) *task.RehearsalResult {
	r := &task.RehearsalResult{
		UpgradeSeconds: upgradeSeconds, Coverage: y.coverage,
		FindingCount: int64(len(y.findings)), Findings: y.findings[:min(len(y.findings), task.MaxRehearsalFindings)],
	}
	var facts []string
	for _, f := range y.findings {
		facts = append(facts, f.Kind+" "+f.Digest+" "+f.Database)
	}
	if slices.Sort(facts); len(facts) > 0 {
		r.Fingerprint = naming.ShortHash(facts...)
	}
	return r
}
