// SPDX-License-Identifier: Apache-2.0

package events

import (
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"
	"k8s.io/client-go/tools/events"
	clocktesting "k8s.io/utils/clock/testing"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

func drain(sink *events.FakeRecorder) []string {
	var out []string
	for {
		select {
		case e := <-sink.Events:
			out = append(out, e)
		default:
			return out
		}
	}
}

func TestIdenticalEventsAreRateLimited(t *testing.T) {
	sink := events.NewFakeRecorder(10)
	clock := clocktesting.NewFakePassiveClock(time.Unix(1000, 0))
	r := NewRecorder(sink, clock)
	a := &mysqlv1.MySQLCluster{Name: "a", UID: "1"}
	b := &mysqlv1.MySQLCluster{Name: "b", UID: "2"}

	r.Publish(a, []Event{Opened("a-0", 1), Opened("a-0", 1), Opened("a-1", 1), Opened("a-0", 2)})
	r.Publish(b, []Event{Opened("a-0", 1)})
	want := []string{"Normal Opened a-0 accepts writes (epoch 1)", "Normal Opened a-1 accepts writes (epoch 1)", "Normal Opened a-0 accepts writes (epoch 2)", "Normal Opened a-0 accepts writes (epoch 1)"}
	if diff := cmp.Diff(want, drain(sink)); diff != "" {
		t.Errorf("events mismatch (-want +got):\n%s", diff)
	}
	for range 10 {
		clock.SetTime(clock.Now().Add(minInterval))
		r.Publish(a, []Event{Opened("a-0", 1)})
	}
	if got := drain(sink); len(got) != maxPerWindow-1 {
		t.Errorf("the event is said %d times more, want %d", len(got), maxPerWindow-1)
	}
	clock.SetTime(clock.Now().Add(rateWindow))
	r.Publish(a, []Event{Opened("a-0", 1)})
	if got := drain(sink); len(got) != 1 {
		t.Errorf("after a while the event is said %d times, want 1", len(got))
	}
}

func TestMemoryOfEventsIsBounded(t *testing.T) {
	r := NewRecorder(events.NewFakeRecorder(2*maxTracked), clocktesting.NewFakePassiveClock(time.Unix(1000, 0)))
	cluster := &mysqlv1.MySQLCluster{}
	for i := range maxTracked + 10 {
		r.Publish(cluster, []Event{Opened(strings.Repeat("x", i), 1)})
	}
	if len(r.history) > maxTracked {
		t.Errorf("%d events are remembered, want at most %d", len(r.history), maxTracked)
	}
}

func TestLongNoteIsCutBetweenCharacters(t *testing.T) {
	sink := events.NewFakeRecorder(1)
	NewRecorder(sink, clocktesting.NewFakePassiveClock(time.Unix(1000, 0))).
		Publish(&mysqlv1.MySQLCluster{}, []Event{{Type: "Normal", Reason: "R", Note: strings.Repeat("ä", maxNote)}})
	got := strings.TrimPrefix(drain(sink)[0], "Normal R ")
	if len(got) > maxNote || len(got) < maxNote-utf8.UTFMax || !utf8.ValidString(got) {
		t.Errorf("note has %d bytes, valid %t", len(got), utf8.ValidString(got))
	}
}
