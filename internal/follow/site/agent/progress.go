// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"cmp"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/follow/feed"
	"github.com/keelson-dev/mysql-operator/internal/follow/site"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

const (
	// problemGrace covers a failover inside the other site.
	problemGrace = 15 * time.Second
	// drainGrace lets a reachable site close and confirm a forced promotion, and lets an archiver finish its upload.
	drainGrace = 5 * time.Second
	// archiveGrace is how long a forced promotion waits for an archive without progress.
	archiveGrace = time.Minute
)

// progress is how far a standby has got. Its methods do no I/O.
type progress struct {
	reading
	drain
	// lag refers to one timeline of the other site.
	lag      feed.LagMeter
	timeline string
	applier  feed.ApplierFailure
	// sent is what the primary has received, and idle is true if it has applied all of that. sentAt is when sent last
	// grew, or reading the archive last made progress.
	sent            gtid.Set
	sentAt          time.Time
	connected, idle bool
	// admitted is the last transaction whose sending has begun.
	admitted binlog.GTID
	retries  retries
}

// reading is the state of the current route.
type reading struct {
	transport string
	// failure has prevented all reading since failed.
	failure string
	failed  time.Time
	// ended is when the archive was found to have nothing more.
	ended time.Time
	// aborted is when the last failed attempt to read the archive began.
	aborted time.Time
}

// drain is the state of a forced promotion.
type drain struct {
	began time.Time
	// stopped is true while the next transaction is the one to stop before.
	stopped bool
	// goal is what a site that still reports had after drainGrace. Without it, a site that cannot close would keep the
	// promotion waiting for as long as it is written to.
	goal    *gtid.Set
	reached bool
}

func (p *progress) fail(now time.Time, cause string) {
	p.failure, p.failed, p.ended = cause, cmp.Or(p.failed, now), time.Time{}
}

func (p *progress) observe(now time.Time, s sample, status feed.Status, peer *site.State) {
	if status.State == feed.Streaming {
		p.reading = reading{transport: site.ByStream}
	}
	if p.connected = status.State != feed.NoFollower; !p.sent.Contains(status.Sent) {
		p.sent, p.sentAt = status.Sent, now
	}
	p.idle = p.connected && s.executed.Contains(status.Sent)
	var current time.Time
	if peer != nil && peer.Executed != nil {
		if p.addState(peer); s.executed.Contains(peer.Data()) && p.idle {
			current = peer.Time
		}
		if p.goal == nil && peer.Time.Sub(p.began) > drainGrace {
			p.goal = new(peer.Data())
		}
	}
	p.reached = p.goal != nil && s.executed.Contains(*p.goal)
	p.lag.Advance(status, s.executed, s.applier.Applying)
	p.applier.ForgetIfPassed(s.executed, current)
	p.applier.Record(s.applier.Failures, s.executed, now)
}

func (p *progress) addState(peer *site.State) {
	if peer.Timeline != p.timeline {
		p.lag, p.timeline = feed.LagMeter{}, peer.Timeline
	}
	p.lag.ForgetLost(peer.Time, *peer.Executed)
	p.lag.AddState(peer.Time, peer.Data())
}

func (p *progress) describe(now time.Time) (transport, problem string) {
	switch cause, lasting := p.applier.Cause(); {
	case lasting:
		return "", "a transaction cannot be applied, and is never skipped: " + cause + remedyRebuild
	case p.failure != "" && now.Sub(p.failed) > problemGrace:
		return "", p.failure
	case !p.connected:
		return "", ""
	}
	return p.transport, ""
}

// drained reports whether a forced promotion has applied everything that it can get.
func (p *progress) drained(now time.Time, hasArchive bool) bool {
	quiet := min(now.Sub(p.began), now.Sub(p.sentAt))
	switch _, broken := p.applier.Cause(); {
	case broken || p.reached:
		return true
	case !p.idle || quiet < drainGrace:
		return false
	case p.stopped || p.ended.After(p.began):
		return true
	case p.transport == site.ByStream && p.failure == "": // a large transaction may be on its way
		return false
	}
	return !hasArchive || quiet > archiveGrace
}

// timedOut reports whether only archiveGrace has ended the wait for an archive.
func (p *progress) timedOut(now time.Time) bool {
	_, broken := p.applier.Cause()
	return p.drained(now, true) && !broken && !p.reached && !p.stopped && !p.ended.After(p.began)
}

// retries counts the reads of the archive that have failed in a row without adding a transaction to a set.
type retries struct {
	from  gtid.Set
	count int
}

func (r *retries) record(from gtid.Set, err error) {
	if err == nil || !from.Equal(r.from) {
		*r = retries{from: from}
	}
	if err != nil {
		r.count++
	}
}

// futile reports whether the bytes of another read are no progress. Otherwise a segment that is damaged in its middle
// would keep a forced promotion waiting forever.
func (r *retries) futile(from gtid.Set) bool {
	const most = 5
	return r.count >= most && from.Equal(r.from)
}
