// SPDX-License-Identifier: Apache-2.0

package lanes

import (
	"slices"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

func request(name string) reconcile.Request {
	return reconcile.Request{Name: name}
}

// start returns a queue with one worker for each lane, and a function that checks what it has handed out since.
func start(t *testing.T) (q *Queue, expect func(...string)) {
	t.Helper()
	q = New(Options{
		Routine: priorityqueue.New[reconcile.Request](""), Urgent: priorityqueue.New[reconcile.Request](""),
		Workers: 1, Throttle: &Throttle{},
		Priority: func(r reconcile.Request) int { return map[string]int{"failing": Urgent}[r.Name] },
	})
	t.Cleanup(q.ShutDown)
	names := make(chan string, 100)
	go func() {
		for next, stopped := q.Get(); !stopped; next, stopped = q.Get() {
			names <- next.Name
		}
	}()
	return q, func(want ...string) {
		t.Helper()
		synctest.Wait()
		got := make([]string, len(names))
		for i := range got {
			got[i] = <-names
		}
		if !slices.Equal(got, want) {
			t.Fatalf("the queue handed out %v, want %v", got, want)
		}
	}
}

func TestUrgentRequestPassesHangingRoutineWork(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q, expect := start(t)
		q.Add(request("hanging"))
		expect("hanging")
		q.Add(request("waiting"))
		q.Add(request("failing"))
		expect("failing")
		q.Done(request("failing"))
		q.AddWithOpts(priorityqueue.AddOpts{Priority: new(Urgent)}, request("waiting"))
		expect("waiting")
	})
}

func TestRequestIsInOneLaneAtATime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q, expect := start(t)
		for _, priorities := range [][2]int{{0, Urgent}, {Urgent, 0}} {
			q.AddWithOpts(priorityqueue.AddOpts{Priority: &priorities[0]}, request("a"))
			expect("a")
			q.AddWithOpts(priorityqueue.AddOpts{Priority: &priorities[1]}, request("a"))
			expect()
			q.Done(request("a"))
			expect("a")
			q.Done(request("a"))
		}
	})
}

func TestThrottleDelaysOnlyABacklog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q, expect := start(t)
		q.options.Throttle.Hold()
		q.Add(request("0"))
		expect("0")
		for n := range 2 {
			q.Add(request(strconv.Itoa(n + 1)))
			expect()
		}
		q.Done(request("0"))
		expect()
		<-time.After(throttledInterval) // simulated time
		expect("1")
		q.Done(request("1"))
		expect("2")
	})
}

func TestEndlessFailuresLeaveHalfOfTheTime(t *testing.T) {
	const steps, step = 36000, 100 * time.Millisecond
	throttle, now, held := &Throttle{}, time.Unix(0, 0), 0
	for range steps {
		throttle.hold(now)
		if now.Before(throttle.until) {
			held++
		}
		now = now.Add(step)
	}
	if percent := 100 * held / steps; percent != 50 {
		t.Errorf("the throttle applied for %d%% of an hour, want 50%%", percent)
	}
}
