// SPDX-License-Identifier: Apache-2.0

package role

import "time"

const (
	// retryFirst and retryMax bound the backoff before a failed replication thread is restarted.
	retryFirst = 200 * time.Millisecond
	retryMax   = 10 * time.Second
	// healthyAfter is how long a thread must run without an error before its previous error is cleared.
	healthyAfter = 5 * time.Second
	// provenAfter is how long a started applier must run before it is assumed to work.
	provenAfter = time.Second
	// brokenAfter is how long an error must persist before it is reported. The operator re-clones a replica that cannot
	// apply, which a transient error such as a lock timeout or a full disk must not cause.
	brokenAfter = 10 * time.Second
)

// threadRetry is the retry backoff of a failing replication thread. The zero value is a healthy thread.
type threadRetry struct {
	since   time.Time // the first error; zero if healthy
	wait    time.Duration
	next    time.Time // the earliest restart
	started time.Time // the last restart; zero while stopped
	text    string    // the last error
}

// failed records that the thread has stopped with an error, and reports whether it may be restarted now.
func (t *threadRetry) failed(now time.Time, text string) (again bool) {
	t.text = text
	if t.since.IsZero() {
		t.since, t.wait, t.next = now, retryFirst, now.Add(retryFirst)
	}
	if !t.started.IsZero() {
		t.started = time.Time{}
		t.wait = min(2*t.wait, retryMax)
		t.next = now.Add(t.wait)
	}
	if now.Before(t.next) {
		return false
	}
	t.started = now
	return true
}

// running records that the thread is running.
func (t *threadRetry) running(now time.Time) {
	if t.since.IsZero() {
		return
	}
	if t.started.IsZero() {
		t.started = now
	}
	if now.Sub(t.started) >= healthyAfter {
		*t = threadRetry{}
	}
}

// failing reports whether the thread had an error recently.
func (t *threadRetry) failing() bool { return !t.since.IsZero() }

// broken reports whether the error has persisted long enough to be reported.
func (t *threadRetry) broken(now time.Time) bool {
	return t.failing() && now.Sub(t.since) >= brokenAfter
}
