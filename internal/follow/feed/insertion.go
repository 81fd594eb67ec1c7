// SPDX-License-Identifier: Apache-2.0

package feed

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"
	"uuid"

	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// InsertedPrefix begins the UUIDs of the transactions of an Insertion.
const InsertedPrefix = "feedfeed"

var errMoved = errors.New("the primary is no longer at the point of the copy")

// Insertion sends statements in place of the source's transactions (ADR 0082). A follower gets them in order, and only
// while it is at one point of the source's history. It is safe for concurrent use.
type Insertion struct {
	feed  *Feed
	point gtid.Set
	first binlog.GTID
	// moved is closed when a follower is at another point.
	moved  chan struct{}
	onMove func()

	// The feed's lock guards these. The queue begins after the number committed, and added is closed when it grows.
	queue     []binlog.Composed
	committed int64
	added     chan struct{}
}

// InsertAt begins an Insertion, and ends any other. The caller has paused the feed at the point, and must call Close
// before it resumes. No GTID is used twice, because a deposed primary may have committed a statement that was given up.
func (f *Feed) InsertAt(point gtid.Set) *Insertion {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.inserted.Number == 0 {
		f.inserted.UUID = uuid.MustParse(InsertedPrefix + uuid.NewV4().String()[len(InsertedPrefix):])
	}
	in := &Insertion{feed: f, point: point, first: f.inserted, committed: f.inserted.Number, added: make(chan struct{})}
	in.first.Number++
	in.moved, in.onMove = make(chan struct{}), sync.OnceFunc(func() { close(in.moved) })
	f.setInsertion(in)
	return in
}

// Close ends the Insertion. A follower applies what it has received before any later transaction, or never.
func (in *Insertion) Close() { in.feed.locked(func() { in.feed.setInsertion(nil) }) }

// setInsertion makes the followers reconnect, which tells what each of them has. The caller holds the lock.
func (f *Feed) setInsertion(in *Insertion) {
	f.insertion = in
	for _, w := range f.followers {
		w.disconnect()
	}
}

// Send offers a statement to every follower until await has seen the cluster commit it. After an error, the Insertion
// is useless.
func (in *Insertion) Send(ctx context.Context, statement binlog.Composed, await func(context.Context, gtid.Set) error) error {
	var number int64
	in.feed.locked(func() {
		in.queue = append(in.queue, statement)
		in.feed.inserted.Number++
		number = in.feed.inserted.Number
		close(in.added)
		in.added = make(chan struct{})
	})
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	go func() {
		select {
		case <-in.moved:
			cancel(errMoved)
		case <-ctx.Done():
		}
	}()
	if err := await(ctx, in.upTo(number)); err != nil {
		return errors.Join(context.Cause(ctx), err)
	}
	in.feed.locked(func() {
		if number > in.committed {
			in.queue, in.committed = slices.Delete(in.queue, 0, int(number-in.committed)), number
		}
	})
	return nil
}

func (in *Insertion) upTo(number int64) gtid.Set {
	all := &Numbering{UUID: uuid.UUID(in.first.UUID).String()}
	return all.UpTo(number).Subtract(all.UpTo(in.first.Number - 1))
}

// serve returns when the follower must connect again.
func (in *Insertion) serve(ctx context.Context, w *follower) {
	extra := w.has.Set().Subtract(in.point)
	beyond := !in.feed.config.Local(extra).Equal(extra)
	w.setStreaming()
	for id := in.first; ctx.Err() == nil; {
		var queue []binlog.Composed
		var added chan struct{}
		in.feed.locked(func() { queue, added, id.Number = slices.Clone(in.queue), in.added, in.committed })
		if beyond || !w.has.Set().Contains(in.point.Union(in.upTo(id.Number))) {
			queue = nil
			in.onMove()
		}
		for _, statement := range queue {
			if id.Number++; !w.has.Contains(id) && w.compose(id, statement) != nil {
				return
			}
		}
		select {
		case <-ctx.Done():
		case <-added:
		}
	}
}

func (w *follower) compose(id binlog.GTID, statement binlog.Composed) error {
	if err := w.out.Compose(id, statement, time.Now()); err != nil {
		return err
	}
	w.feed.locked(func() { w.has.Add(id) })
	return w.out.EndTransaction()
}
