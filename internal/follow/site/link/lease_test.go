// SPDX-License-Identifier: Apache-2.0

package link

import (
	"context"
	"net"
	"testing"
	"testing/synctest"
	"time"
)

// recipient is the other end of a Lessor.
type recipient struct {
	Lessor
	t *testing.T
}

func (r *recipient) connect(answer func(net.Conn) error) (net.Conn, error) {
	own, other := net.Pipe()
	go func() {
		defer func() { _ = other.Close() }()
		if err := answer(other); err != nil {
			_ = Send(other, Message{Error: err.Error()})
		}
	}()
	_, err := Receive(own)
	return own, err
}

// leaseAndDisconnect returns a channel that is closed when the donor is free.
func (r *recipient) leaseAndDisconnect(id string) chan struct{} {
	free := make(chan struct{})
	conn, _ := r.connect(func(conn net.Conn) error {
		return r.Grant(r.t.Context(), conn, id, func(ctx context.Context, use func(context.Context, Offer) error) error {
			defer close(free)
			return use(ctx, Offer{})
		})
	})
	_ = conn.Close()
	return free
}

func (r *recipient) resume(id string) (net.Conn, error) {
	return r.connect(func(conn net.Conn) error { return r.Resume(conn, id) })
}

func TestLeaseOutlastsItsConnectionButNotItsRecipient(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := &recipient{t: t}
		expectEnd := func(what string, free chan struct{}, want time.Duration) {
			t.Helper()
			began := time.Now()
			if <-free; time.Since(began) != want {
				t.Errorf("%s ended after %s, want %s", what, time.Since(began), want)
			}
		}
		expectEnd("an abandoned lease", r.leaseAndDisconnect("a"), resumeTimeout)
		replaced, resumed := r.leaseAndDisconnect("b"), r.leaseAndDisconnect("c")
		expectEnd("a replaced lease", replaced, 0)
		if _, err := r.resume("b"); err == nil {
			t.Error("a replaced lease was resumed")
		}
		conn, err := r.resume("c")
		if err != nil {
			t.Fatal(err)
		}
		time.AfterFunc(time.Hour, func() { _ = Send(conn, Message{Kind: Release}) })
		expectEnd("a resumed lease", resumed, time.Hour)
	})
}
