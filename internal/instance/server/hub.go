// SPDX-License-Identifier: Apache-2.0

package server

import (
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// Hub holds the latest snapshot. A slow reader skips intermediate snapshots.
type Hub struct {
	mu      sync.Mutex
	latest  *wire.Snapshot
	changed chan struct{} // closed at the next change
	readers int
	// left is when the last reader disconnected, or when the hub was created.
	left time.Time
	// reports are added to every snapshot.
	reports Reports

	failover atomic.Pointer[wire.Failover]
	pings    atomic.Uint64
}

// Reports are the parts of a snapshot that components provide. A message must not be modified once it is set.
type Reports struct {
	Drift                  *wire.Drift
	CatchUp                *wire.CatchUp
	MaxCatchUpMilliseconds *int64
	LenientBound           *bool
	// CatchingUp is true while a replica comes closer to its source.
	CatchingUp bool
	// ResizingUntil is when the latest step of a buffer pool resize stops counting as progress.
	ResizingUntil time.Time
	// TemporaryRoom is wire.AskReply.TemporaryRoomBytes.
	TemporaryRoom int64
	// NoRoomToApply is role.Engine.NoRoom.
	NoRoomToApply string
	// Numbered is wire.Snapshot.Numbered.
	Numbered string
	// LongWrite is wire.Snapshot.LongWrite.
	LongWrite *wire.LongWrite
	// Saved names the files that a re-clone has saved, for wire.Snapshot.OnlyCopy.
	Saved string
	// Verification is wire.Snapshot.Verification.
	Verification *wire.VerificationReport
}

// NewHub returns a hub with a first snapshot.
func NewHub(first *wire.Snapshot) *Hub {
	return &Hub{latest: first, changed: make(chan struct{}), left: time.Now()}
}

// Publish makes s the latest snapshot and assigns its sequence number. The caller must not modify s afterward. An
// unchanged snapshot keeps the previous number and wakes no reader.
func (h *Hub) Publish(s *wire.Snapshot) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.publish(s)
}

// Amend publishes a modified copy of the latest snapshot.
func (h *Hub) Amend(change func(*wire.Snapshot)) {
	h.mu.Lock()
	defer h.mu.Unlock()
	s := proto.CloneOf(h.latest)
	change(s)
	h.publish(s)
}

// Report changes the reports for all later snapshots. It publishes none itself: a component that derives its report
// from each snapshot would double their number.
func (h *Hub) Report(change func(*Reports)) {
	h.mu.Lock()
	defer h.mu.Unlock()
	change(&h.reports)
}

// Reports returns the current reports, which may be newer than the latest snapshot.
func (h *Hub) Reports() Reports {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.reports
}

func (h *Hub) publish(s *wire.Snapshot) {
	s.Drift, s.CatchUp, s.MaxCatchUpMilliseconds = h.reports.Drift, nil, h.reports.MaxCatchUpMilliseconds
	s.LenientBound = h.reports.LenientBound
	s.Numbered, s.LongWrite, s.Verification = h.reports.Numbered, h.reports.LongWrite, h.reports.Verification
	if s.GetServer() != nil {
		s.CatchUp, s.Advancing = h.reports.CatchUp, h.reports.CatchingUp || time.Now().Before(h.reports.ResizingUntil)
	}
	s.Sequence = h.latest.GetSequence()
	if proto.Equal(s, h.latest) {
		return
	}
	s.Sequence++
	h.latest = s
	close(h.changed)
	h.changed = make(chan struct{})
}

// Join counts a connected operator until leave is called.
func (h *Hub) Join() (leave func()) {
	add := func(n int) {
		h.mu.Lock()
		defer h.mu.Unlock()
		h.readers += n
		h.left = time.Now()
	}
	add(1)
	return func() { add(-1) }
}

// Watched reports whether an operator is connected.
func (h *Hub) Watched() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.readers > 0
}

// Failover returns what the last leading operator sent when it connected, or nil.
func (h *Hub) Failover() *wire.Failover { return h.failover.Load() }

// Pings returns how often an operator has called Ping.
func (h *Hub) Pings() uint64 { return h.pings.Load() }

// Unwatched returns how long no operator has been connected, or 0 while one is.
func (h *Hub) Unwatched() time.Duration {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.readers > 0 {
		return 0
	}
	return time.Since(h.left)
}

// Latest returns the latest snapshot, which must not be modified, and a channel that is closed when a newer one exists.
func (h *Hub) Latest() (*wire.Snapshot, <-chan struct{}) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.latest, h.changed
}
