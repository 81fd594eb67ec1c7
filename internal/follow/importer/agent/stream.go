// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/follow/feed"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/check"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/imported"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/outside"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/verification"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
	"github.com/keelson-dev/mysql-operator/internal/task/source"
)

const observeInterval = 250 * time.Millisecond

// stream is the feed, and what is known about its two ends.
type stream struct {
	*feed.Feed
	source    *outside.Server
	primary   *source.Tracker
	numbering *feed.Numbering
	// zones are the cluster's names for the source's time zones.
	zones check.Zones
	// version and lowerCase describe the cluster.
	version   version.MySQL
	lowerCase bool
	results   *verification.Results
	stall     stall
	// indirect has the IndirectNames of the source as keys.
	indirect sync.Map

	mu  sync.Mutex
	lag feed.LagMeter
	// sourceUUID is empty until the source has been read. foreign is every GTID that it has been seen with.
	sourceUUID string
	foreign    gtid.Set
	applied    gtid.Set
	// unreachable is the error of the latest observation.
	unreachable error
	failure     feed.ApplierFailure
	// divergences counts the observations at which the cluster had transactions that the source lacked.
	divergences int
}

// startStream starts the feed once both the source and the origin of the cluster's data can be read.
func (a *Agent) startStream(ctx, life context.Context, status mysqlv1.ImportStatus) error {
	if err := a.connect(ctx); err != nil || a.stream != nil {
		return err
	}
	origin, err := imported.ReadOrigin(ctx, a.primary.Pool())
	if err != nil {
		return fmt.Errorf("waiting for the primary: %w", err)
	}
	s := &stream{source: a.source, primary: &a.primary, foreign: origin.GTIDSet, results: verification.New(status.Verification)}
	config := feed.Config{Source: a.source.Login, Local: s.local, Window: feed.RelayWindow, Admit: s.admit, NewEditor: s.newEditor}
	if s.numbering = numberingOf(origin, status.Checkpoints); s.numbering != nil {
		config.Numbering, config.Source.UUID = s.numbering, origin.SourceUUID
	}
	if err := s.prepareEditor(ctx, origin); err != nil {
		return err
	}
	if s.Feed, err = feed.New(config); err != nil {
		return lastingError{err}
	}
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", a.FeedAddress)
	if err != nil {
		return err
	}
	life, a.stopStream = context.WithCancel(life)
	v := a.newVerifier(s)
	a.stream, a.verifier = s, v
	a.tasks.Go(func() { v.run(life) })
	a.tasks.Go(func() { v.watchApplier(life) })
	a.tasks.Go(func() { v.watchLocal(life) })
	a.tasks.Go(func() {
		for s.observe(life); backoff.Sleep(life, observeInterval); {
			s.observe(life)
		}
	})
	a.tasks.Go(func() {
		if err := s.Serve(life, listener, source.ServerTLS(*a.Task.Cluster, naming.IdentityInstance)); err != nil {
			a.Log.Error(err, "The feed has stopped")
		}
	})
	return nil
}

// numberingOf returns nil for a source with GTIDs.
func numberingOf(origin imported.Origin, stored []string) *feed.Numbering {
	if origin.NumberingUUID == "" {
		return nil
	}
	numbering := &feed.Numbering{UUID: origin.NumberingUUID}
	for _, text := range append(slices.Clone(stored), origin.Checkpoint) {
		c, err := feed.ParseCheckpoint(text)
		if err == nil && !slices.ContainsFunc(numbering.Checkpoints, func(o feed.Checkpoint) bool { return o.Position == c.Position }) {
			numbering.Checkpoints = append(numbering.Checkpoints, c)
		}
	}
	return numbering
}

// local returns the GTIDs whose UUID the source has never had. They are repairs, and the no-ops of the instances.
func (s *stream) local(extra gtid.Set) gtid.Set {
	current := s.Status().Source.Executed
	s.mu.Lock()
	defer s.mu.Unlock()
	for interval := range s.foreign.Union(current).Intervals() {
		extra = extra.Without(interval.UUID)
	}
	return extra
}

func (s *stream) lastApplied() gtid.Set {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.applied
}

func (s *stream) admit(tx *binlog.Transaction) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.lag.AddTransaction(tx)
	return true
}

func (s *stream) observe(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	applied, errPrimary := executed(ctx, s.primary.Pool())
	applier, _ := feed.ReadApplier(ctx, s.primary.Pool()) // errPrimary reports a failure
	point, errSource := s.source.Point(ctx, s.source.DB)
	status := s.Status()
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.unreachable = cmp.Or(errPrimary, errSource); errSource == nil {
		s.sourceUUID, s.foreign = point.UUID, s.foreign.Union(point.Executed)
		if s.numbering == nil {
			s.lag.AddState(point.At, point.Executed)
		} else {
			s.lag.AddPosition(point.At, point.Position)
		}
	}
	if status.State == feed.Diverged {
		s.divergences++
	}
	if errPrimary == nil {
		s.applied = applied
		s.Applied(applied)
		s.lag.Advance(status, applied, applier.Applying)
		s.failure.ForgetIfPassed(applied, s.lag.Reached())
		s.failure.Record(applier.Failures, applied, time.Now())
		s.stall.failed.Store(binlog.NewGTIDs(s.failure.Transaction))
	}
}

// streamState describes a stream at one moment.
type streamState struct {
	lag         *int64
	checkpoints []string
	sourceUUID  string
	divergences int
	problem     error
}

func (s *stream) state() streamState {
	status := s.Status()
	s.mu.Lock()
	defer s.mu.Unlock()
	state := streamState{lag: s.lag.SinceCurrent(time.Now()), sourceUUID: s.sourceUUID, divergences: s.divergences}
	state.problem = cmp.Or(applierProblem(s.failure), feedProblem(status), s.unreachable)
	if s.numbering != nil && !s.applied.IsEmpty() {
		for _, c := range s.numbering.Essential(status.Checkpoints, s.applied) {
			state.checkpoints = append(state.checkpoints, c.String())
		}
	}
	return state
}

func feedProblem(status feed.Status) error {
	current := status.LastError.State == status.State
	switch {
	case current && (status.State == feed.NoFollower || status.State == feed.SourceUnreachable):
		return status.LastError
	case current:
		return lastingError{status.LastError}
	case status.State == feed.NoFollower:
		return errors.New("waiting for the primary to connect to the feed, which it does not while a replica or a backup clones it")
	}
	return nil
}

func applierProblem(f feed.ApplierFailure) error {
	switch cause, lasting := f.Cause(); {
	case lasting && f.Transaction.WithUUIDPrefix(feed.InsertedPrefix).IsEmpty():
		return lastingError{errors.New("the cluster cannot apply a transaction; if that persists, the primary's log names no lack of space, " +
			"and no setting makes it valid, delete the cluster and its PVCs, and import again: " + cause)}
	case cause != "":
		return errors.New("the applier has stopped, and is being restarted")
	}
	return nil
}
