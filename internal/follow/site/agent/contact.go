// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"strings"
	"sync"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/engine"
	"github.com/keelson-dev/mysql-operator/internal/backup/repository"
	"github.com/keelson-dev/mysql-operator/internal/follow/site"
	"github.com/keelson-dev/mysql-operator/internal/follow/site/link"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// A state is current for this long after it has arrived. The archive's timeout covers a few lost writes.
const (
	streamTimeout  = 10 * time.Second
	archiveTimeout = 30 * time.Second
)

// contact is what has been received from the other site.
type contact struct {
	peer *site.State
	// executed is its last known set, which is still needed while it has no primary.
	executed *gtid.Set
	// streamed and archived are when a new state last arrived, and stored is the Time of the one in the archive.
	streamed, archived, stored time.Time
	streamErr, archiveErr      error
}

func (c *contact) streams(now time.Time) bool { return now.Sub(c.streamed) < streamTimeout }

func (c *contact) take(s *site.State) {
	if c.peer != nil && c.peer.Timeline != s.Timeline {
		c.executed = nil
	}
	c.peer, c.executed = s, cmp.Or(s.Executed, c.executed)
}

// fromStream ignores a state that another connection has overtaken, but not a clock that was set back.
func (c *contact) fromStream(now time.Time, s *site.State) {
	if !c.streams(now) || s.Time.After(c.peer.Time) {
		c.take(s)
		c.streamed = now
	}
}

// fromArchive relies on the other site's clock only until the object has been seen to change.
func (c *contact) fromArchive(now time.Time, s *site.State) {
	if s.Time.Equal(c.stored) {
		return
	}
	changed := !c.stored.IsZero()
	if c.stored, c.archived = s.Time, now; !changed && s.Time.Before(now) {
		c.archived = s.Time
	}
	if c.peer == nil || s.Time.After(c.peer.Time) || changed && !c.streams(now) {
		c.take(s)
	}
}

// silence returns why the peer's state is not current, or "".
func (c *contact) silence(now time.Time) string {
	if c.streams(now) || now.Sub(c.archived) < archiveTimeout {
		return ""
	}
	if err := errors.Join(c.streamErr, c.archiveErr); err != nil {
		return strings.ReplaceAll(err.Error(), "\n", "; ")
	}
	return "no recent state has arrived"
}

func decode(text json.RawMessage) (*site.State, error) {
	s := &site.State{}
	if json.Unmarshal(text, s) != nil || s.Format != site.Format {
		return nil, errors.New("the other site's state has an unknown format; run the same release of the operator at both")
	}
	return s, nil
}

func encode(s site.State) json.RawMessage {
	text, _ := json.Marshal(s) //nolint:errchkjson // none of its types can fail
	return text
}

func (a *Agent) published() (s site.State) {
	a.locked(func() { s = a.state() })
	return s
}

func (a *Agent) exchange(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	conn, reply, err := link.Open(ctx, *a.Task.Site, link.Message{Kind: link.Exchange, State: encode(a.published())})
	var state *site.State
	if err == nil {
		_ = conn.Close() // the reply has been read
		state, err = decode(reply.State)
	}
	a.locked(func() {
		if a.contact.streamErr = err; err == nil {
			a.contact.fromStream(time.Now(), state)
		}
	})
}

func (a *Agent) startStores(ctx context.Context, tasks *sync.WaitGroup) (err error) {
	if len(a.Task.Stores) > 0 {
		own, err := engine.Runner{Task: a.Task}.Repository(ctx)
		if err != nil {
			return err
		}
		// Google Cloud Storage allows one write of an object per second.
		tasks.Go(func() { a.every(ctx, 5*time.Second, time.Second, func(ctx context.Context) { a.publish(ctx, own) }) })
	}
	if other := a.Task.Site.Archive; other != nil {
		if a.archive, err = (engine.Runner{Task: *other}).Repository(ctx); err != nil {
			return err
		}
		tasks.Go(func() { a.every(ctx, time.Second, 4*tick, a.fetch) })
		tasks.Go(func() { a.every(ctx, tick, tick, a.searchArchive) })
	}
	return nil
}

func (a *Agent) publish(ctx context.Context, own *repository.Repository) {
	ctx, cancel := context.WithTimeout(ctx, streamTimeout)
	defer cancel()
	if err := own.PutSite(ctx, a.published()); err != nil {
		a.Log.Error(err, "Failed to publish the state of the site")
	}
}

func (a *Agent) fetch(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, streamTimeout)
	defer cancel()
	text, err := a.archive.Site(ctx)
	state, invalid := decode(text)
	a.locked(func() {
		if a.contact.archiveErr = cmp.Or(err, invalid); a.contact.archiveErr == nil {
			a.contact.fromArchive(time.Now(), state)
		}
	})
}
