// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"net"
	"strconv"
	"sync"
	"time"

	"github.com/go-logr/logr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/repository"
	"github.com/keelson-dev/mysql-operator/internal/follow/feed"
	"github.com/keelson-dev/mysql-operator/internal/follow/site"
	"github.com/keelson-dev/mysql-operator/internal/follow/site/link"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/call"
	"github.com/keelson-dev/mysql-operator/internal/task/source"
)

const (
	// tick is how often a periodic task checks whether it is due.
	tick = 50 * time.Millisecond
	// operatorTimeout is the age of the last request at which the operator counts as absent.
	operatorTimeout = 10 * time.Second
)

// Agent runs task.KindSite.
type Agent struct {
	Task task.Task
	Log  logr.Logger

	// observing is held from a read of the primary until its result is stored, so that an older one cannot replace it.
	observing sync.Mutex
	primary   source.Tracker
	feed      *feed.Feed
	lessor    link.Lessor
	// archive is that of the other site, or nil.
	archive *repository.Repository
	// locating is the activity of readArchive, and searching that of searchArchive.
	locating, searching activity

	mu        sync.Mutex
	request   site.Request
	requested time.Time
	stop      *binlog.GTIDs
	sample    sample
	contact   contact
	progress  progress
	examined  examined
	search    search
	leftovers map[string][]string
	// route is what a standby reads. rerouted is closed when it changes.
	route    route
	rerouted chan struct{}
}

// Run answers the operator on a listener until the context ends.
func (a *Agent) Run(ctx context.Context, operator net.Listener) (err error) {
	defer a.primary.Close()
	var tasks sync.WaitGroup
	defer tasks.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	a.rerouted, a.stop = make(chan struct{}), &binlog.GTIDs{}
	a.primary.Open = source.OpenPool
	if a.primary.Client, err = source.New(*a.Task.Cluster, a.Task.Timeline.ID); err != nil {
		return err
	}
	a.feed, err = feed.New(feed.Config{
		Source: feed.Source{Session: a.openBinlogs}, Local: a.local, Window: feed.RelayWindow, Supply: a.supply, Admit: a.admit,
	})
	if err != nil {
		return err
	}
	if err := errors.Join(a.startStores(ctx, &tasks), a.startLink(ctx, &tasks)); err != nil {
		return err
	}
	instances, err := listen(ctx, naming.PortMySQL)
	if err != nil {
		return err
	}
	tasks.Go(func() { a.every(ctx, 5*tick, tick, a.observe) })
	tasks.Go(func() { a.every(ctx, time.Second, time.Second, a.commitNoOps) })
	tasks.Go(func() { a.every(ctx, tick, tick, a.examineLocal) })
	tasks.Go(func() { a.every(ctx, leftoverInterval, leftoverInterval, a.findLeftovers) })
	server := call.NewServer(func(r site.Request) site.Report { return a.handle(ctx, r) })
	tasks.Go(func() {
		_ = server.Serve(tls.NewListener(operator, source.ServerTLS(*a.Task.Cluster, naming.IdentityOperator)))
	}) // until Close
	return errors.Join(a.feed.Serve(ctx, instances, source.ServerTLS(*a.Task.Cluster, naming.IdentityInstance)), server.Close())
}

func listen(ctx context.Context, port int) (net.Listener, error) {
	return (&net.ListenConfig{}).Listen(ctx, "tcp", ":"+strconv.Itoa(port))
}

func (a *Agent) locked(use func()) {
	a.mu.Lock()
	defer a.mu.Unlock()
	use()
}

// handle reads the primary after the request has arrived, as site.Facts.Closed requires.
func (a *Agent) handle(ctx context.Context, r site.Request) site.Report {
	a.locked(func() {
		if r.State.Role != a.request.State.Role || !r.StopBefore.Equal(a.request.StopBefore) {
			a.progress.drain, a.leftovers = drain{began: time.Now()}, nil
		}
		a.request, a.requested, a.stop = r, time.Now(), binlog.NewGTIDs(r.StopBefore)
	})
	a.observe(ctx)
	a.mu.Lock()
	defer a.mu.Unlock()
	a.noteActivity(time.Now())
	state, sent := a.state(), binlog.NewGTIDs(a.progress.sent)
	if a.progress.admitted.Number > 0 {
		sent.Add(a.progress.admitted)
	}
	return site.Report{
		Sent: sent.Set(), Obstacle: state.Obstacle, Archived: a.search.Set, Staged: a.sample.staged, Leftovers: a.leftovers,
		Measured: state.Measured, Local: a.noOps(), PreparedXA: a.sample.preparedXA,
		Peer: a.contact.peer, Silence: a.contact.silence(time.Now()),
		Drained: r.State.Role == mysqlv1.SiteForcing && a.sample.known && a.refusal(state) == "" &&
			a.progress.drained(state.Time, a.archive != nil),
		Unread: a.whyUnread(state.Time),
	}
}

// state returns what the site publishes. The caller holds the lock.
func (a *Agent) state() site.State {
	s, now := a.request.State, time.Now()
	if s.Time, s.Delayed = now, a.request.Delay > 0; now.Sub(a.requested) > operatorTimeout {
		s.Obstacle = "the operator is not running"
	}
	if err := a.contact.streamErr; err != nil && a.Task.Site.Archive == nil { // after a switchover, this site could not follow
		s.Obstacle = cmp.Or(s.Obstacle, err.Error())
	}
	if s.Obstacle = cmp.Or(s.Obstacle, a.sample.problem); !a.sample.known {
		return s
	}
	s.Executed = new(a.sample.executed.Subtract(a.own(a.sample.executed).Subtract(s.Local)))
	if s.Unchecked = !a.unchecked().IsEmpty(); s.Unchecked {
		s.Obstacle = cmp.Or(s.Obstacle, "checking whether a transaction of this read-only site has changed data"+a.examined.failure)
	}
	if s.Diverged = a.sample.diverged; a.route != (route{}) {
		s.Transport, s.Problem = a.progress.describe(now)
		if a.contact.silence(now) == "" {
			s.LagSeconds = a.progress.lag.OldestMissing(now)
		}
	}
	s.Problem = cmp.Or(a.refusal(s), s.Problem)
	return s
}

// every repeats work at one of two intervals, from the operator's first request on.
func (a *Agent) every(ctx context.Context, normal, urgent time.Duration, work func(context.Context)) {
	for last := (time.Time{}); backoff.Sleep(ctx, tick); {
		var due bool
		a.locked(func() {
			isUrgent := a.request.Urgent && time.Since(a.requested) < operatorTimeout
			due = !a.requested.IsZero() && (time.Since(last) >= normal || isUrgent && time.Since(last) >= urgent)
		})
		if due {
			last = time.Now()
			work(ctx)
		}
	}
}
