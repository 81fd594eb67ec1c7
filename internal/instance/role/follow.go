// SPDX-License-Identifier: Apache-2.0

package role

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql"
)

const (
	// commitGrace is how long a commit of the feed may wait before it counts as blocked.
	commitGrace = time.Second
	// shrinkTimeout is how long a commit of the feed may wait for a member that is being removed.
	shrinkTimeout = 30 * time.Second
	// feedPollInterval is the time between two checks of whether the feed has stopped.
	feedPollInterval = 10 * time.Millisecond
	// feedStopSlice is how long one pass waits for the feed to stop, if it may also stop later.
	feedStopSlice = 200 * time.Millisecond
)

// follow opens a following primary (ADR 0074). It stays read-only, and starts the feed last.
func (p *pass) follow(want Primary) error {
	m := p.Memory
	for _, step := range []func() error{p.sweep, p.stopWrites, p.stayReadOnly} {
		if err := step(); err != nil {
			return err
		}
	}
	if err := p.mayOpen(want); err != nil {
		return err
	}
	if want.WaitFor > 0 && !p.st.SourceStatus {
		return PendingError{For: "not open yet: commits would not wait for acknowledgements"}
	}
	if p.st.Offline {
		if err := p.do(func(ctx context.Context) error { return p.DB.SetOffline(ctx, false) }); err != nil {
			return err
		}
	}
	m.opened, m.follows, m.serves, m.closed = true, true, false, false
	return feedPending(p.runFeed(want))
}

// stopWrites disconnects the clients of a primary that accepted writes until now. Commits get a moment to finish first.
// A longer statement is killed, because the other site may already be open.
func (p *pass) stopWrites() error {
	if undrained := !p.Memory.follows && !p.st.ReadOnly; !p.Memory.serves && !undrained { // a drain may have timed out
		return nil
	}
	if err := p.DB.SetReadOnly(p.ctx); err != nil && !errors.Is(err, mysql.ErrTimeout) {
		return err
	}
	if err := p.refresh(); err != nil {
		return err
	}
	if p.commitIsBlocked() {
		// Killing its session would make the commit visible without an acknowledgement.
		return PendingError{For: "not read-only yet: a commit waits for an acknowledgement"}
	}
	if err := p.blockWrites(); err != nil {
		return err
	}
	if !p.st.SuperReadOnly {
		return PendingError{For: "not read-only yet: a write is still running"}
	}
	p.Memory.serves, p.Memory.sweepAt = false, time.Now().Add(serviceUpdateDelay)
	return nil
}

func (p *pass) commitIsBlocked() bool {
	return p.st.WaitSessions > 0 && (ackerMissing(p.st) || p.st.OldestWait > loginGrace)
}

// feedPending keeps a failure of the feed from looking like a role that is not in effect, which would block changes of
// the member list.
func feedPending(err error) error {
	if err == nil {
		return nil
	}
	return PendingError{For: "the feed: " + err.Error()}
}

// allowAccountChanges lifts super_read_only until stayReadOnly restores it. That cannot be done right after the change,
// because it is blocked by a commit that waits for the member which is being added or removed.
func (p *pass) allowAccountChanges() error {
	if !p.st.SuperReadOnly {
		return nil
	}
	if err := p.blockWrites(); err != nil {
		return err
	}
	return p.do(p.DB.LiftSuperReadOnly)
}

// stayReadOnly restores super_read_only, and keeps clients from writing until it can.
func (p *pass) stayReadOnly() error {
	if p.st.SuperReadOnly {
		return p.unblockWrites()
	}
	if !p.Memory.writesBlocked {
		if err := p.blockWrites(); err != nil {
			return err
		}
	}
	if p.commitIsBlocked() {
		return PendingError{For: "not read-only for privileged accounts yet: a commit waits for an acknowledgement"}
	}
	if err := p.do(p.DB.SetReadOnly); errors.Is(err, mysql.ErrTimeout) {
		return PendingError{For: applierBusy}
	} else if err != nil {
		return err
	}
	return p.unblockWrites()
}

// runFeed keeps the feed's channel running. A transaction that fails is tried again, and never skipped.
func (p *pass) runFeed(want Primary) error {
	m, c, now := p.Memory, p.st.Feed, time.Now()
	switch {
	case want.Donor:
		return p.removeFeed(feedStopSlice)
	case m.feed != want.Feed || !c.Configured || c.Filtered == want.Feed.Unfiltered:
		return p.createFeed(want.Feed)
	case c.Applier && c.Receiver != mysql.ReceiverOff:
		m.feedRetry.running(now)
	case p.NoRoom != "":
		m.feedRetry.failed(now, p.NoRoom)
		p.st.Feed.ApplierError = p.NoRoom
		return stopFeed(p.ctx, p.DB, feedStopSlice) // its relay logs would only be discarded
	case m.feedRetry.failed(now, c.ApplierError):
		return p.createFeed(want.Feed)
	}
	return nil
}

// createFeed replaces the channel, and the feed sends the content of its relay logs again. They may be damaged after a
// crash, and an applier cannot get past an XA transaction that was cut off.
func (p *pass) createFeed(feed mysql.Source) error {
	if err := p.removeFeed(feedStopSlice); err != nil {
		return err
	}
	// The status omits a channel that mysqld could not load.
	if err := errors.Join(p.DB.ResetFeed(p.ctx), p.DB.ConfigureFeed(p.ctx, feed)); err != nil {
		return err
	}
	p.Memory.feed = feed
	p.Log.Info("Starting the feed's channel")
	return p.do(p.withinMemory(p.DB.StartFeed))
}

// endFeed removes the feed before a primary is drained or opens for writes. Its waiting commits finish first.
func (p *pass) endFeed(want Primary) error {
	if want.Open && want.Feed.Host != "" {
		return nil
	}
	if err := p.removeFeed(feedStopSlice); err != nil {
		return feedPending(err)
	}
	p.Memory.follows = false
	return nil
}

// abandonFeed removes the feed of a primary that is closed or demoted. Only killing mysqld ends a commit that waits
// (HA rule B6).
func (p *pass) abandonFeed() error {
	p.Memory.follows = false
	return stuckOnTimeout(p.removeFeed(stopTimeout))
}

// keepOneChannel removes the feed if a user has added a channel. The statements that remove that one name no channel.
func (p *pass) keepOneChannel() error {
	if !p.st.Channel.Configured {
		return nil
	}
	return stuckOnTimeout(p.removeFeed(stopTimeout))
}

// limitShrink ends a deadlock. A worker that is queued behind a binlog rotation cannot be told from one that has
// written its transaction, so the barrier may contain one that no member can receive.
func (p *pass) limitShrink(want Primary) error {
	switch m := p.Memory; {
	case !m.follows || !removesMember(want) || p.st.WaitSessions == 0:
		m.shrinkingSince = time.Time{}
	case m.shrinkingSince.IsZero():
		m.shrinkingSince = time.Now()
	case time.Since(m.shrinkingSince) > shrinkTimeout:
		return fmt.Errorf("%w: a transaction of the feed waits for a member that cannot be removed", ErrStuck)
	}
	return nil
}

func (p *pass) removeFeed(within time.Duration) error {
	p.Memory.feed = mysql.Source{}
	if !p.st.Feed.Configured {
		return nil
	}
	if err := stopFeed(p.ctx, p.DB, within); err != nil {
		return err
	}
	return p.do(p.DB.ResetFeed)
}

// StopFeed stops the threads of the feed's channel, if the status shows one. It returns mysql.ErrTimeout if a commit
// waits for an acknowledgement or a statement takes long.
func StopFeed(ctx context.Context, db *mysql.Server, st mysql.Status) error {
	if !st.Feed.Configured {
		return nil
	}
	return stopFeed(ctx, db, stopTimeout)
}

func stopFeed(ctx context.Context, db *mysql.Server, within time.Duration) error {
	again := time.NewTicker(feedPollInterval)
	defer again.Stop()
	for began := time.Now(); ; <-again.C {
		st, err := db.Status(ctx)
		if c := st.Feed; err != nil || !c.Configured || !c.Applier && c.Receiver == mysql.ReceiverOff {
			return err
		}
		if err := db.InterruptFeed(ctx); err != nil {
			return err
		}
		if time.Since(began) > within || st.OldestWait > commitGrace {
			return fmt.Errorf("wait for the channel to stop: %w", mysql.ErrTimeout)
		}
	}
}
