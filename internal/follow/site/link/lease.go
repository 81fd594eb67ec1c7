// SPDX-License-Identifier: Apache-2.0

package link

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net"
	"sync/atomic"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// resumeTimeout is how long a lease outlasts its connection. MySQL resumes a clone within the same time.
const resumeTimeout = 5 * time.Minute

var errLeaseLost = errors.New("the donor was lost, or is needed at its own site")

// Lessor answers Lease and Resume. Its zero value is ready.
type Lessor struct{ current atomic.Pointer[lease] }

type lease struct {
	id  string
	end context.CancelFunc
	// returned is closed once the donor is free.
	returned chan struct{}
	// connections counts those that have been attached.
	connections atomic.Int64
}

// Lend keeps a donor ready until use returns. It ends the context of use if the donor is lost.
type Lend func(ctx context.Context, use func(context.Context, Offer) error) error

// Grant returns when the lease has ended. It first ends the previous one, whose Job may have been killed.
func (l *Lessor) Grant(ctx context.Context, conn net.Conn, id string, lend Lend) error {
	ctx, end := context.WithCancel(ctx)
	defer end()
	granted := &lease{id: id, end: end, returned: make(chan struct{})}
	defer close(granted.returned)
	defer l.current.CompareAndSwap(granted, nil)
	if previous := l.current.Swap(granted); previous != nil {
		previous.end()
		<-previous.returned
	}
	return lend(ctx, func(ctx context.Context, offer Offer) error {
		granted.attach(conn, &offer, ctx.Done())
		<-ctx.Done()
		return nil
	})
}

// Resume returns when the connection or the lease has ended.
func (l *Lessor) Resume(conn net.Conn, id string) error {
	granted := l.current.Load()
	if granted == nil || granted.id != id {
		return errLeaseLost
	}
	granted.attach(conn, nil, granted.returned)
	return nil
}

func (l *lease) attach(conn net.Conn, offer *Offer, ended <-chan struct{}) {
	number, last := l.connections.Add(1), make(chan Message, 1)
	go func() {
		_ = Send(conn, Message{Offer: offer, LeaseID: l.id}) // the read fails too
		m, _ := Receive(conn)                                // it is empty after an error
		last <- m
	}()
	select {
	case <-ended:
	case m := <-last:
		if m.Kind == Release {
			l.end()
		}
		time.AfterFunc(resumeTimeout, func() {
			if l.connections.Load() == number {
				l.end()
			}
		})
	}
}

// Hold leases a donor of the other site until use returns, and reconnects if the link breaks. It ends the context of
// use if the lease is lost, because the recipient would otherwise try to reconnect for minutes.
func Hold(ctx context.Context, to task.Site, use func(context.Context, Offer) error) error {
	conn, reply, err := Open(ctx, to, Message{Kind: Lease, LeaseID: rand.Text()})
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancelCause(ctx)
	released := make(chan struct{})
	go func() {
		defer close(released)
		cancel(keep(ctx, to, conn, reply.LeaseID))
	}()
	if err = use(ctx, *cmp.Or(reply.Offer, &Offer{})); err != nil {
		err = cmp.Or(context.Cause(ctx), err)
	}
	cancel(nil)
	<-released
	return err
}

// keep returns why the lease has ended. It releases the lease when the context ends.
func keep(ctx context.Context, to task.Site, conn net.Conn, id string) (err error) {
	for err == nil {
		broken := make(chan struct{})
		go func() {
			defer close(broken)
			_, _ = io.Copy(io.Discard, conn) // nothing is sent
		}()
		select {
		case <-ctx.Done():
			return errors.Join(Send(conn, Message{Kind: Release}), conn.Close())
		case <-broken:
		}
		_ = conn.Close() // it has failed
		conn, err = resume(ctx, to, id)
	}
	return err
}

func resume(ctx context.Context, to task.Site, id string) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, resumeTimeout)
	defer cancel()
	for {
		attempt, stop := context.WithTimeout(ctx, 2*connectTimeout)
		conn, reply, err := Open(attempt, to, Message{Kind: Resume, LeaseID: id})
		if stop(); err == nil || reply.Error != "" {
			return conn, err
		}
		if !backoff.Sleep(ctx, time.Second) {
			return nil, fmt.Errorf("the link has been down for %s; check the network between the sites: %w", resumeTimeout, err)
		}
	}
}
