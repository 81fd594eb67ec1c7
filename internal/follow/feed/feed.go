// SPDX-License-Identifier: Apache-2.0

package feed

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
)

const (
	// User is the name with which a follower logs in. Its password is not checked.
	User = "keelson_feed"
	// ServerID is the server_id of the feed and of the events that it sends. No instance may have it.
	ServerID = 0xfeedfeed
	// RelayWindow is the agents' Config.Window. The source holds the rest of a backlog.
	RelayWindow = 128 << 20

	// maxFollowers limits the connections that dead followers keep open at the source. It is above one, because a
	// deposed primary and its successor would otherwise keep disconnecting each other.
	maxFollowers         = 3
	firstRetry, maxRetry = 100 * time.Millisecond, 5 * time.Second
)

// Config configures a Feed.
type Config struct {
	Source Source
	// Numbering is nil for a source with gtid_mode=ON.
	Numbering *Numbering
	// Local takes the GTIDs that the source lacks, and returns those that the following cluster has committed itself. It
	// may be nil. It must be safe for concurrent use, and must not block.
	Local func(extra gtid.Set) gtid.Set
	// Window limits the bytes that a follower has received and not applied, which fill its volume. The caller must then
	// call Applied regularly. Zero means no limit.
	Window int64
	// Supply, if not nil, decides what each follower is sent. The follower is disconnected when it returns.
	Supply func(context.Context, Follower)
	// Admit, if not nil, is asked before each transaction, until it returns true. It must not block.
	Admit func(*binlog.Transaction) bool
	// NewEditor, if not nil, is called for each connection to the source. Without it, events pass unchanged.
	NewEditor func() binlog.Editor
}

// Feed serves one source to one copy of its data; a new copy needs a new Feed. Its methods are safe for concurrent use.
type Feed struct {
	config Config
	// uuid is that of the Numbering.
	uuid    [16]byte
	applied atomic.Pointer[binlog.GTIDs]

	mu sync.Mutex
	// followers are in the order in which they connected.
	followers   []*follower
	checkpoints checkpoints
	source      Observation
	lastError   Problem
	lastErrorAt time.Time
	// limit is nil unless the feed is to pause.
	limit *limit
	// forked are diverged GTIDs that the source is going to use for other transactions.
	forked gtid.Set
	// insertion may be nil. inserted is the last GTID that any has used.
	insertion *Insertion
	inserted  binlog.GTID
}

// limit is the set at which the feed pauses, in both forms.
type limit struct {
	set   gtid.Set
	gtids *binlog.GTIDs
	// lifted is closed when the limit is replaced or removed.
	lifted chan struct{}
}

// New validates a configuration.
func New(config Config) (*Feed, error) {
	if config.Source.Session == nil && (config.Source.Host == "" || config.Source.Port <= 0) {
		return nil, errors.New("the source needs a host and a port")
	}
	if config.Local == nil {
		config.Local = func(gtid.Set) gtid.Set { return gtid.Set{} }
	}
	if config.Numbering == nil {
		return &Feed{config: config}, nil
	}
	if config.Source.UUID == "" {
		return nil, errors.New("numbering needs the source's server_uuid")
	}
	uuid, err := config.Numbering.validate()
	if err != nil {
		return nil, err
	}
	known := slices.SortedFunc(slices.Values(config.Numbering.Checkpoints), Checkpoint.compare)
	return &Feed{config: config, uuid: uuid, checkpoints: known}, nil
}

// Serve serves followers on a plain TCP listener until the context ends, and then closes the listener and all
// connections. It admits only clients whose certificate the configuration has verified against its ClientCAs.
func (f *Feed) Serve(ctx context.Context, listener net.Listener, config *tls.Config) error {
	var group sync.WaitGroup
	defer group.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	group.Go(func() {
		<-ctx.Done()
		_ = listener.Close() // it may be closed already
	})
	if config == nil {
		return errors.New("the feed needs a TLS configuration")
	}
	for ctx.Err() == nil {
		socket, err := listener.Accept()
		switch {
		case err == nil:
			group.Go(func() { f.serve(ctx, socket, config) })
		case errors.Is(err, net.ErrClosed) && ctx.Err() == nil:
			return fmt.Errorf("accept follower: %w", err)
		default:
			f.refused(ctx, err)
			backoff.Sleep(ctx, firstRetry)
		}
	}
	return nil
}

// PauseAt makes the feed stop before the first transaction that is neither in the set nor on the follower. With an
// empty set, it stops after the current transaction. To keep a pause across a restart, call it before Serve.
func (f *Feed) PauseAt(set gtid.Set) {
	f.setLimit(&limit{set: set, gtids: binlog.NewGTIDs(set), lifted: make(chan struct{})})
}

// Resume undoes PauseAt.
func (f *Feed) Resume() { f.setLimit(nil) }

func (f *Feed) setLimit(next *limit) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.limit != nil {
		if next != nil && next.set.Equal(f.limit.set) {
			return
		}
		close(f.limit.lifted)
	}
	f.limit = next
}

// Status returns the current status without waiting for any connection.
func (f *Feed) Status() Status {
	f.mu.Lock()
	defer f.mu.Unlock()
	status := Status{
		State: NoFollower, Source: f.source, Checkpoints: slices.Clone(f.checkpoints),
		LastError: f.lastError, LastErrorAt: f.lastErrorAt,
	}
	if w := f.newest(); w != nil {
		status.State, status.Sent, status.Read = w.state, w.has.Set(), w.read
		if w.state == Streaming && f.limit != nil && !w.sending &&
			(w.heldBy == f.limit || status.Sent.Contains(f.limit.set)) {
			status.State = Paused
		}
	}
	return status
}

// newest returns the follower that the status describes, or nil. The caller holds the lock.
func (f *Feed) newest() *follower {
	if len(f.followers) == 0 {
		return nil
	}
	return f.followers[len(f.followers)-1]
}

func (f *Feed) locked(change func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	change()
}

// join returns the Insertion that serves the follower, or nil.
func (f *Feed) join(w *follower) *Insertion {
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(f.followers) == maxFollowers {
		f.followers[0].disconnect()
		f.followers = slices.Delete(f.followers, 0, 1)
	}
	f.followers = append(f.followers, w)
	return f.insertion
}

// leave also disconnects older followers, or the status could describe a dead one. A live one reconnects.
func (f *Feed) leave(w *follower) {
	f.mu.Lock()
	defer f.mu.Unlock()
	end := slices.Index(f.followers, w) + 1
	for _, older := range f.followers[:end] {
		older.disconnect()
	}
	f.followers = slices.Delete(f.followers, 0, end)
}

// refused records a failed login if it may be the reason why there is no follower.
func (f *Feed) refused(ctx context.Context, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if ctx.Err() == nil && len(f.followers) == 0 {
		f.lastErrorAt = time.Now()
		f.lastError = Problem{
			NoFollower, "a client could not connect to the feed: " + err.Error(),
			"check the follower's replication channel and certificate",
		}
	}
}

// diverged returns the follower's GTIDs that the source lacks now (extra) or has lacked. It remembers those under the
// UUID of the source's next transactions, which would otherwise hide the divergence.
func (f *Feed) diverged(has, extra gtid.Set, uuid string) gtid.Set {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.forked = f.forked.Intersect(has).Union(onlyUUID(extra, uuid))
	return extra.Union(f.forked)
}
