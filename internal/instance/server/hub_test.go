// SPDX-License-Identifier: Apache-2.0

package server

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

func TestHubWakesReadersOnlyOnChange(t *testing.T) {
	h := NewHub(&wire.Snapshot{})
	_, changed := h.Latest()
	h.Publish(&wire.Snapshot{Why: "a"})
	select {
	case <-changed:
	default:
		t.Fatal("a change woke no reader")
	}
	first, changed := h.Latest()
	h.Publish(&wire.Snapshot{Why: "a"})
	select {
	case <-changed:
		t.Error("an unchanged snapshot woke a reader")
	default:
	}
	if again, _ := h.Latest(); again.GetSequence() != first.GetSequence() {
		t.Error("an unchanged snapshot got a new sequence number")
	}
	h.Publish(&wire.Snapshot{Why: "b"})
	h.Publish(&wire.Snapshot{Why: "c"})
	if last, _ := h.Latest(); last.GetWhy() != "c" || last.GetSequence() != first.GetSequence()+2 {
		t.Errorf("a slow reader gets %v", last)
	}
}

func TestHubAmendPublishesCopy(t *testing.T) {
	first := &wire.Snapshot{Why: "a"}
	h := NewHub(first)
	h.Amend(func(s *wire.Snapshot) { s.Ready = true })
	if last, _ := h.Latest(); !last.GetReady() || last.GetWhy() != "a" || last.GetSequence() != 1 {
		t.Errorf("Latest() = %v", last)
	}
	if first.GetReady() {
		t.Error("Amend modified a published snapshot, which a stream may be sending")
	}
}

// A terminating primary waits for a switchover only if an operator was connected recently.
func TestHubUnwatchedCountsFromLastDisconnect(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := NewHub(&wire.Snapshot{})
		later := func(want time.Duration) {
			t.Helper()
			time.Sleep(time.Minute) // on the fake clock
			if got := h.Unwatched(); got != want {
				t.Errorf("Unwatched() = %s, want %s", got, want)
			}
		}
		later(time.Minute)
		leave := h.Join()
		later(0)
		leave()
		later(time.Minute)
		later(2 * time.Minute)
	})
}

// If a standby operator counted, a primary that is partitioned together with it would serve stale reads forever.
func TestWatchDoesNotCountStandbyAsOperator(t *testing.T) {
	for _, standby := range []bool{false, true} {
		h := NewHub(&wire.Snapshot{})
		stream := listener{sent: func() {
			if h.Watched() == standby {
				t.Errorf("standby = %t, Watched() = %t", standby, h.Watched())
			}
		}}
		if err := (&service{hub: h}).Watch(&wire.WatchRequest{Standby: standby}, stream); !errors.Is(err, errLeft) {
			t.Error(err)
		}
	}
}

// listener receives one snapshot and disconnects.
type listener struct {
	wire.Instance_WatchServer

	sent func()
}

var errLeft = errors.New("disconnected")

func (l listener) Send(*wire.Snapshot) error {
	l.sent()
	return errLeft
}

// Every method needs an explicit entry in the access table.
func TestEveryMethodHasCallers(t *testing.T) {
	table := callers()
	for _, m := range wire.Instance_ServiceDesc.Methods {
		checkMethod(t, table, m.MethodName)
	}
	for _, s := range wire.Instance_ServiceDesc.Streams {
		checkMethod(t, table, s.StreamName)
	}
	if want := len(wire.Instance_ServiceDesc.Methods) + len(wire.Instance_ServiceDesc.Streams); len(table) != want {
		t.Errorf("the table has %d methods, the service %d", len(table), want)
	}
}

func checkMethod(t *testing.T, table map[string][]string, name string) {
	t.Helper()
	if len(table["/"+wire.Instance_ServiceDesc.ServiceName+"/"+name]) == 0 {
		t.Errorf("%s has no callers", name)
	}
}
