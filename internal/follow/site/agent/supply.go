// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"context"
	"errors"
	"io"
	"net"
	"time"

	"k8s.io/utils/ptr"

	"github.com/keelson-dev/mysql-operator/internal/backup/objectstore"
	"github.com/keelson-dev/mysql-operator/internal/backup/repository"
	"github.com/keelson-dev/mysql-operator/internal/follow/feed"
	"github.com/keelson-dev/mysql-operator/internal/follow/site"
	"github.com/keelson-dev/mysql-operator/internal/follow/site/link"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
)

// This file feeds the primary of a standby.

const (
	retryInterval = 250 * time.Millisecond
	// failureInterval spares the store, because each attempt after an error lists the whole archive.
	failureInterval = 5 * time.Second
	remedyRebuild   = "; if this persists, set spec.sites.rebuild at the standby"
)

// route is what a standby reads. The zero value is nothing.
type route struct {
	stream bool
	// timeline is the one to read in the archive, or empty.
	timeline string
}

// delay returns the delay in effect. The caller holds the lock.
func (a *Agent) delay() time.Duration {
	if a.request.State.CatchesUp() {
		return 0
	}
	return a.request.Delay
}

// source is called with the lock held.
func (a *Agent) source(self site.State) site.Source {
	peer := ptr.Deref(a.contact.peer, site.State{})
	peer.Executed = a.contact.executed
	return site.Source{
		Self: self, Peer: peer, PeerName: a.Task.Site.Peer, Diverged: a.request.Diverged, Delayed: a.request.Delay > 0,
		Found: a.search.Timeline,
	}
}

// wantedRoute avoids the stream during a delay, because the other site ends a dump that is not read.
func (a *Agent) wantedRoute() (next route) {
	from := a.source(a.state())
	if a.archive != nil {
		next.timeline = from.Timeline()
	}
	next.stream = from.Follows() && a.contact.streams(time.Now()) && a.delay() == 0
	return next
}

// reroute is called with the lock held.
func (a *Agent) reroute() {
	if next := a.wantedRoute(); next != a.route {
		a.Log.Info("The source of transactions changed", "stream", next.stream, "archivedTimeline", next.timeline)
		close(a.rerouted)
		a.route, a.rerouted, a.progress.reading = next, make(chan struct{}), reading{}
	}
}

func (a *Agent) openBinlogs(ctx context.Context) (net.Conn, error) {
	conn, _, err := link.Open(ctx, *a.Task.Site, link.Message{Kind: link.Binlog})
	return conn, err
}

func (a *Agent) supply(ctx context.Context, to feed.Follower) {
	for ctx.Err() == nil && !to.Broken() {
		var current route
		var rerouted <-chan struct{}
		a.locked(func() { current, rerouted = a.route, a.rerouted })
		a.follow(ctx, to, current, rerouted)
	}
}

// follow returns when the route changes or the connection is useless.
func (a *Agent) follow(ctx context.Context, to feed.Follower, r route, rerouted <-chan struct{}) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		select {
		case <-rerouted:
			cancel()
		case <-ctx.Done():
		}
	}()
	tail := &repository.Tail{Timeline: r.timeline}
	for wait := time.Duration(0); backoff.Sleep(ctx, wait) && !to.Broken(); {
		var problem feed.Problem
		if wait = retryInterval; r.stream {
			problem = a.readStream(ctx, to, r)
		}
		if r.timeline != "" && problem.State != feed.Diverged && !to.Broken() {
			wait = a.readArchive(ctx, to, tail)
		}
	}
}

func (a *Agent) readStream(ctx context.Context, to feed.Follower, r route) feed.Problem {
	problem := to.Relay(ctx)
	cause := problem.Cause
	if problem.State == feed.BinlogsPurged || problem.State == feed.Diverged {
		cause += remedyRebuild
	}
	if ctx.Err() == nil && (r.timeline == "" || problem.State == feed.Diverged) {
		a.locked(func() { a.progress.fail(time.Now(), cause) })
	}
	return problem
}

// receiver is the part of a feed.Follower that takes archived binlogs.
type receiver interface {
	Has() gtid.Set
	SendFile(ctx context.Context, file io.Reader, discarded gtid.Set) error
}

// readArchive returns how long to wait before the next attempt.
func (a *Agent) readArchive(ctx context.Context, to receiver, tail *repository.Tail) time.Duration {
	began := time.Now()
	ctx, tail.Repository = a.locating.watch(ctx, a.archive)
	// The store repeats a failed request for minutes.
	ctx = objectstore.WatchRetries(ctx, func(err error) {
		if err != nil {
			a.locked(func() { a.progress.fail(time.Now(), "read the archive: "+objectstore.Cause(err)) })
		}
	})
	has := to.Has()
	found, err := tail.Read(ctx, has, func(file io.Reader) error {
		a.locked(func() { a.progress.reading = reading{transport: site.ByArchive} })
		return to.SendFile(ctx, io.TeeReader(file, archiveReads{a, has}), tail.Discarded)
	})
	a.mu.Lock()
	defer a.mu.Unlock()
	if err == nil || !a.progress.sentAt.Before(began) { // an outage of the store sends no bytes
		a.progress.retries.record(has, err)
	}
	switch {
	case ctx.Err() != nil || err == nil && found:
		return 0
	case errors.Is(err, repository.ErrGap):
		a.progress.fail(time.Now(), err.Error()+remedyRebuild)
	case err != nil:
		a.progress.fail(time.Now(), "read the archive: "+err.Error())
	default:
		if a.progress.reading = (reading{transport: site.ByArchive, ended: began}); a.request.Urgent {
			return retryInterval
		}
		return time.Second
	}
	a.progress.aborted = began
	return failureInterval
}

// archiveReads records that bytes arrive. A read from a lost NFS server neither fails nor returns.
type archiveReads struct {
	*Agent

	from gtid.Set
}

func (r archiveReads) Write(p []byte) (int, error) {
	r.locked(func() {
		if !r.progress.retries.futile(r.from) {
			r.progress.sentAt = time.Now()
		}
	})
	return len(p), nil
}

func (a *Agent) admit(tx *binlog.Transaction) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.progress.lag.AddTransaction(tx)
	a.progress.stopped = a.stop.Contains(tx.GTID)
	if delay := a.delay(); delay > 0 && time.Since(tx.Committed) < delay {
		return false
	}
	if a.progress.stopped || a.route == (route{}) {
		return false
	}
	a.progress.admitted = tx.GTID
	return true
}
