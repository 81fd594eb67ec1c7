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

	"github.com/go-logr/logr"

	"github.com/keelson-dev/mysql-operator/internal/follow/feed"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/check"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/control"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/outside"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/repair"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/verification"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

const (
	// retryDelay follows a failed comparison, which may have made the source's writers wait for seconds. It doubles.
	retryDelay, maxRetryDelay = 10 * time.Second, 10 * time.Minute
	// maxLagToCompare keeps a snapshot on the source from waiting long for the cluster.
	maxLagToCompare = 30
)

// verifier decides when tables are compared, and copied again.
type verifier struct {
	stream   *stream
	results  *verification.Results
	repairer *repair.Repairer
	progress task.Reporter
	log      logr.Logger
	// request is the operator's latest, or nil.
	request atomic.Pointer[control.Request]
	// urgent ends the wait after a failure, and caughtUp is true once the DDL before the start has been noted.
	urgent, caughtUp atomic.Bool
	problem          atomic.Pointer[error]
	// warnings has the accepted differences as keys.
	warnings sync.Map
	// rechecked is true while a cutover is wanted for which recheck has run.
	rechecked bool
	// divergences is that of the stream at the last request.
	divergences int
	// copies counts the repairs of each table since it was last found equal. Only run uses it.
	copies map[tables.Name]int
}

func (a *Agent) newVerifier(s *stream) *verifier {
	v := &verifier{stream: s, results: s.results, log: a.Log, copies: map[tables.Name]int{}}
	v.repairer = &repair.Repairer{
		Source: s.source, Feed: s.Feed, Primary: s.primary.Pool, Await: s.await, Applied: s.lastApplied, Zones: s.zones, Convert: s.convertProgram,
		Cluster:  check.Cluster{Database: a.Task.Cluster.Database, Owner: a.Task.Cluster.Owner, Accepted: a.Task.Import.AcceptDifferences},
		Obstacle: v.obstacle, Progress: &v.progress, Warn: v.warn, Advanced: func() { v.problem.Store(nil) },
	}
	return v
}

// accept discards the results if the user asks for that, or if the two servers may have different histories now.
func (v *verifier) accept(r control.Request, s streamState) {
	if s.sourceUUID == "" {
		return
	}
	if v.results.RestartFor(r.Verify, s.sourceUUID) || v.divergences != s.divergences {
		v.results.Restart()
		v.divergences = s.divergences
		v.problem.Store(nil)
		v.urgent.Store(true)
	}
	if v.request.Store(&r); !r.Paused {
		v.results.Stored(r.Status.Verification)
	}
}

func (v *verifier) report(into *control.Report) error {
	if read := v.stream.Status().Read; read.File != "" && v.caughtUp.Load() {
		v.results.NotedUpTo(read)
	}
	if into.Verification = v.results.State(); into.Verification.CompletionTime == nil {
		into.Progress = v.progress.Status().Progress
	}
	for text := range v.warnings.Range {
		into.Warnings = append(into.Warnings, fmt.Sprint(text))
	}
	slices.Sort(into.Warnings)
	if problem := v.problem.Load(); problem != nil {
		return *problem
	}
	return nil
}

func (v *verifier) warn(text string) {
	if _, known := v.warnings.LoadOrStore(text, true); !known {
		v.log.Info("Found an accepted difference", "warning", text)
	}
}

func (v *verifier) isPaused() bool {
	r := v.request.Load()
	return r == nil || r.Paused
}

func (v *verifier) obstacle() error {
	switch r := v.request.Load(); {
	case r == nil || r.Paused:
		return errors.New("the cluster is paused")
	case r.AlmostFull != "":
		return repair.RefusedError{Cause: "the volume of " + r.AlmostFull + " is almost full; increase spec.storage.size"}
	}
	return nil
}

func (v *verifier) isDue() bool {
	s := v.stream.state()
	return !v.isPaused() && v.results.State().CompletionTime == nil && s.problem == nil && s.lag != nil && *s.lag <= maxLagToCompare
}

func (v *verifier) run(ctx context.Context) {
	var notBefore time.Time
	for failures := 0; backoff.Sleep(ctx, observeInterval); {
		if v.urgent.Swap(false) {
			failures, notBefore = 0, time.Time{}
			v.repairer.Retry()
			clear(v.copies)
		}
		if time.Now().Before(notBefore) || !v.isDue() {
			continue
		}
		p := &pass{verifier: v}
		err := p.run(ctx)
		if errors.Is(err, verification.ErrOutdated) {
			err = nil
		}
		if v.problem.Store(&err); p.advanced {
			failures = 0
		}
		if err != nil || p.wasted > 0 {
			failures++
			notBefore = time.Now().Add(max(10*p.wasted, backoff.Policy{First: retryDelay, Max: maxRetryDelay}.After(failures)))
		}
	}
}

// catchUp notes the statements that an earlier process may have sent after the stored position.
func (v *verifier) catchUp(ctx context.Context) error {
	state, server := v.results.State(), v.stream.source
	position, invalid := binlog.ParsePosition(state.Position)
	if v.caughtUp.Load() || invalid != nil {
		v.caughtUp.Store(true)
		return nil //nolint:nilerr // nothing has been verified
	}
	now, err := server.Point(ctx, server.DB)
	if err == nil {
		from := outside.Point{Position: position, UUID: state.SourceUUID}
		_, err = server.FindChange(ctx, from, now, v.noteEarlier)
	}
	if problem, _ := errors.AsType[feed.Problem](err); problem.State == feed.BinlogsUnreadable || err == nil && now.Position.Compare(position) < 0 {
		v.results.Restart()
		err = nil
	}
	v.caughtUp.Store(err == nil)
	return err
}

// noteEarlier does not have the text of a statement, which would show how far a change of rows reaches.
func (v *verifier) noteEarlier(c outside.Change) (stop bool) {
	if c.DDL {
		v.results.Note(c.Kind, v.stream.nameOf(c.Object.Database, c.Object.Table))
	} else if outside.ChangesRows(c.Kind) {
		v.results.Restart()
	}
	return false
}

// confirm is called when the cluster has all transactions of the fenced source. It gives small tables a moment.
func (v *verifier) confirm(ctx context.Context) error {
	const grace = 2 * time.Second
	ctx, cancel := context.WithTimeout(ctx, grace)
	defer cancel()
	state := v.results.State()
	for state.CompletionTime == nil && backoff.Sleep(ctx, applyInterval) {
		state = v.results.State()
	}
	switch {
	case state.CompletionTime != nil:
		return nil
	case len(state.Pending)+len(state.Mismatches) > 0 || state.Compared < state.Tables:
		return lastingError{errors.New("tables have changed since they were compared, for example by DDL; wait for ReadyForCutover")}
	}
	return errors.New("comparing the views and stored programs")
}
