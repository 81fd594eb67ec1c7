// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/check"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/control"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

const (
	// maxMismatches is the limit of the API field.
	maxMismatches = 20
	// retryDelay follows a failed comparison, which may have made the source's writers wait for seconds. It doubles.
	retryDelay, maxRetryDelay = 10 * time.Second, 10 * time.Minute
	// recheckDelay is the least time before tables that differ are read again. It is ten times the time that they took.
	recheckDelay = 30 * time.Second
	// maxLagToCompare keeps a snapshot on the source from waiting long for the cluster.
	maxLagToCompare = 30
)

var errRestarted = errors.New("the comparison has been restarted")

// verifier compares every table once, and those that differ until they are equal.
type verifier struct {
	stream   *stream
	progress task.Reporter
	paused   atomic.Bool

	mu sync.Mutex
	// state is replaced by a restart, which makes the results of the comparison in progress invalid.
	state       *mysqlv1.ImportVerification
	divergences int
	problem     error
	notBefore   time.Time
}

func newVerifier(s *stream, stored *mysqlv1.ImportVerification) *verifier {
	return &verifier{stream: s, state: stored}
}

// restartFor discards the results if the user asks for that, or if the source may have another history now.
func (v *verifier) restartFor(request string, s streamState) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if s.sourceUUID != "" && (v.state == nil || v.state.Request != request || v.state.SourceUUID != s.sourceUUID || v.divergences != s.divergences) {
		v.state = &mysqlv1.ImportVerification{Request: request, SourceUUID: s.sourceUUID}
		v.divergences, v.problem, v.notBefore = s.divergences, nil, time.Time{}
	}
}

func (v *verifier) report(into *control.Report) error {
	v.mu.Lock()
	defer v.mu.Unlock()
	if into.Verification = v.state.DeepCopy(); v.state != nil && v.state.Compared < v.state.Tables {
		into.Progress = v.progress.Status().Progress
	}
	return v.problem
}

func (v *verifier) run(ctx context.Context) {
	for failures := 0; backoff.Sleep(ctx, observeInterval); {
		state, s := v.due(), v.stream.state()
		if state == nil || s.problem != nil || s.lag == nil || *s.lag > maxLagToCompare {
			continue
		}
		before := state.LastTable
		wait, err := v.pass(ctx, state)
		if failures++; err == nil || state.LastTable != before {
			failures = 1
		}
		if err != nil {
			wait = backoff.Policy{First: retryDelay, Max: maxRetryDelay}.After(failures)
		}
		_ = v.update(state, func() { v.problem, v.notBefore = err, time.Now().Add(wait) }) // a restart begins at once
	}
}

func (v *verifier) due() *mysqlv1.ImportVerification {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.paused.Load() || v.state == nil || v.state.CompletionTime != nil || time.Now().Before(v.notBefore) {
		return nil
	}
	return v.state
}

// update changes a state unless it has been replaced. Only run's goroutine calls it, and may read without the lock.
func (v *verifier) update(state *mysqlv1.ImportVerification, change func()) error {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.state != state {
		return errRestarted
	}
	change()
	return nil
}

// pass compares the tables that are left, and returns when the next pass is due.
func (v *verifier) pass(ctx context.Context, state *mysqlv1.ImportVerification) (wait time.Duration, _ error) {
	all, err := v.stream.source.Tables(ctx)
	if err != nil {
		return 0, err
	}
	var left []check.Table
	var bytes int64
	if err := v.update(state, func() { left, bytes = planPass(state, all) }); err != nil {
		return 0, err
	}
	v.progress.Begin(task.StageComparing, bytes)
	for _, t := range left {
		if v.paused.Load() || len(state.Mismatches) == maxMismatches && t.String() > state.LastTable {
			break
		}
		began := time.Now()
		difference, err := v.compare(ctx, t, all)
		if err != nil {
			return 0, fmt.Errorf("compare table %s: %w", t, err)
		}
		if difference != "" {
			wait += 10 * time.Since(began)
		}
		if err := v.update(state, func() { v.problem = nil; record(state, t.String(), difference) }); err != nil {
			return 0, err
		}
	}
	return max(recheckDelay, wait), v.update(state, func() { complete(state, time.Now()) })
}

// planPass counts the tables, and returns those to compare.
func planPass(state *mysqlv1.ImportVerification, all []check.Table) (left []check.Table, bytes int64) {
	old, done, remaining := state.Mismatches, state.Compared, state.Tables-state.Compared
	state.Tables, state.Compared, state.Mismatches = 0, 0, nil
	for _, t := range all {
		name := t.String()
		if state.Tables++; name <= state.LastTable {
			state.Compared++
			at := slices.IndexFunc(old, func(m mysqlv1.ImportMismatch) bool { return m.Table == name })
			if at < 0 {
				continue
			}
			state.Mismatches = append(state.Mismatches, old[at])
		}
		left, bytes = append(left, t), bytes+t.DataBytes
	}
	// A table that differs, or has not been read, may have been renamed to one that counts as equal.
	if len(state.Mismatches) < len(old) || state.Compared > done && state.Tables-state.Compared < remaining {
		*state = mysqlv1.ImportVerification{Request: state.Request, SourceUUID: state.SourceUUID}
		return planPass(state, all)
	}
	return left, bytes
}

func record(state *mysqlv1.ImportVerification, table, difference string) {
	state.Mismatches = slices.DeleteFunc(state.Mismatches, func(m mysqlv1.ImportMismatch) bool { return m.Table == table })
	if difference != "" {
		state.Mismatches = append(state.Mismatches, mysqlv1.ImportMismatch{Table: table, Message: difference})
	}
	if table > state.LastTable {
		state.LastTable = table
		state.Compared++
	}
}

func complete(state *mysqlv1.ImportVerification, now time.Time) {
	if state.Compared == state.Tables && len(state.Mismatches) == 0 {
		state.CompletionTime = new(metav1.NewTime(now))
	}
}
