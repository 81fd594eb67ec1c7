// SPDX-License-Identifier: Apache-2.0

package feed

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/protocol"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
)

const (
	// serverVersion is at least 8.3, or a follower would omit its tagged GTIDs from the request.
	serverVersion = "8.4.0-keelson-feed"
	serverUUID    = "feedfeed-feed-4eed-beed-feedfeedfeed"
	// heartbeatPeriod is half of what a follower asks for, as a margin for a busy node.
	heartbeatPeriod = 500 * time.Millisecond
)

// follower is the connection of one follower. It outlasts failed connections to the source.
type follower struct {
	feed       *Feed
	out        *binlog.Sender
	disconnect func()
	window     window
	// format is that of the file that is being read. It is sent with the file's first transaction, or each retry would add
	// a relay log file on the follower.
	format     binlog.Format
	formatSent bool

	// Only the goroutine of run changes these fields, and holds the feed's lock for that.
	state State
	has   *binlog.GTIDs
	read  binlog.Position
	// sending is true while a transaction is partly written.
	sending bool
	heldBy  *limit
}

// selectValue answers what a receiver asks before a dump. The semi-sync variables are unknown, so it never
// acknowledges.
func selectValue(statement string) (value string, known bool) {
	switch strings.TrimPrefix(strings.ToLower(statement), "select ") {
	case "unix_timestamp()":
		return strconv.FormatInt(time.Now().Unix(), 10), true
	case "@@global.server_id":
		return strconv.FormatUint(ServerID, 10), true
	case "@@global.server_uuid":
		return serverUUID, true
	case "@@global.gtid_mode":
		return "ON", true
	case "@master_binlog_checksum", "@source_binlog_checksum":
		return "CRC32", true
	}
	return "", false
}

func accept(ctx context.Context, socket net.Conn, config *tls.Config) (*protocol.Replica, gtid.Set, error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	server := protocol.Server{Version: serverVersion, TLS: config, User: User, Select: selectValue}
	replica, err := server.Accept(ctx, socket)
	if err != nil {
		return nil, gtid.Set{}, err
	}
	has, err := binlog.DecodeGTIDs(replica.GTIDs)
	return replica, has, err
}

func (f *Feed) serve(ctx context.Context, socket net.Conn, config *tls.Config) {
	var group sync.WaitGroup
	defer group.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	group.Go(func() {
		<-ctx.Done()
		_ = socket.Close() // the follower asks again for what it has not received
	})
	replica, has, err := accept(ctx, socket, config)
	if err != nil {
		if !errors.Is(err, protocol.ErrDisconnected) {
			f.refused(ctx, err)
		}
		return
	}
	w := &follower{
		feed: f, out: binlog.NewSender(replica, ServerID), disconnect: cancel,
		state: Connecting, has: binlog.NewGTIDs(has),
	}
	w.window.out = w.out
	insertion := f.join(w)
	defer f.leave(w)
	group.Go(func() {
		defer cancel()
		replica.AwaitClose()
	})
	group.Go(func() {
		defer cancel()
		for w.out.Heartbeat() == nil && backoff.Sleep(ctx, heartbeatPeriod) {
			continue
		}
	})
	switch {
	case insertion != nil:
		insertion.serve(ctx, w)
	case f.config.Supply != nil:
		f.config.Supply(ctx, Follower{w})
	default:
		w.run(ctx)
	}
}

// run reads the source until the follower's connection fails or must be closed.
func (w *follower) run(ctx context.Context) {
	for delay := time.Duration(0); backoff.Sleep(ctx, delay); {
		began := time.Now()
		err := w.relay(ctx)
		// The heartbeat tells a failure of the follower's connection from one of the source.
		if ctx.Err() != nil || w.out.Heartbeat() != nil {
			return
		}
		if errors.Is(err, errRewind) {
			continue
		}
		w.report(classify(err))
		if w.sending {
			// Only a new connection makes the follower discard a partial transaction. It reconnects at once, so
			// without the delay, a damaged transaction would be read in a tight loop.
			backoff.Sleep(ctx, time.Second)
			return
		}
		if time.Since(began) > maxRetry {
			delay = 0
		}
		delay = backoff.Policy{First: firstRetry, Max: maxRetry}.Next(delay)
	}
}

func (w *follower) report(problem Problem) {
	w.feed.locked(func() {
		w.state, w.heldBy = problem.State, nil
		if w.feed.newest() == w {
			w.feed.lastError, w.feed.lastErrorAt = problem, time.Now()
		}
	})
}

// begin waits until no pause holds a transaction back, and marks it as being sent.
func (w *follower) begin(ctx context.Context, id binlog.GTID) error {
	for {
		w.feed.locked(func() {
			w.heldBy = w.feed.limit
			if w.heldBy == nil || w.heldBy.gtids.Contains(id) {
				w.heldBy, w.sending = nil, true
			}
		})
		if w.sending {
			return nil
		}
		w.out.Flush()
		select {
		case <-w.heldBy.lifted:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (w *follower) setStreaming() {
	if w.state != Streaming {
		w.feed.locked(func() { w.state = Streaming })
	}
}

func (w *follower) send(ctx context.Context, tx *binlog.Transaction, copyBody func(io.Writer) error) error {
	for admit := w.feed.config.Admit; admit != nil && !admit(tx); {
		if w.out.Flush(); !backoff.Sleep(ctx, firstRetry) {
			return ctx.Err()
		}
	}
	if err := w.begin(ctx, tx.GTID); err != nil {
		return err
	}
	if !w.formatSent {
		if err := w.out.BeginFile(w.format); err != nil {
			return err
		}
		w.formatSent = true
	}
	if _, err := w.out.Write(tx.Event); err != nil {
		return err
	}
	if err := copyBody(&w.window); err != nil {
		return err
	}
	w.feed.locked(func() {
		w.has.Add(tx.GTID)
		w.sending = false
	})
	if err := w.out.EndTransaction(); err != nil {
		return err
	}
	return w.awaitRoom(ctx, tx.GTID)
}
