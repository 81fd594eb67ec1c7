// SPDX-License-Identifier: Apache-2.0

package role

import (
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

const step = 100 * time.Millisecond

func TestFailingApplierBacksOff(t *testing.T) {
	var a threadRetry
	begin := time.Unix(1000, 0)
	starts := 0
	for now := begin; now.Before(begin.Add(time.Minute)); now = now.Add(step) {
		if a.failed(now, "duplicate key") {
			starts++
		}
	}
	if starts < 5 || starts > 15 {
		t.Errorf("%d starts within a minute, want a handful", starts)
	}
}

// One reported error makes the operator re-clone the replica. A transient error must therefore not be reported, and a
// persistent one must not flicker with each restart.
func TestApplierErrorIsReportedOncePersistent(t *testing.T) {
	now := time.Unix(1000, 0)
	var m Memory
	failing := mysql.Status{Channel: mysql.Channel{Configured: true, ApplierError: "duplicate key"}}
	running := mysql.Status{Channel: mysql.Channel{Configured: true, Applier: true}}
	look := func(what string, st mysql.Status, wantRuns bool) {
		t.Helper()
		if got := m.reportedStatus(now, st).Channel; got.Applier != wantRuns || (got.ApplierError == "") != wantRuns {
			t.Errorf("%s: running %v error %q, want running %v", what, got.Applier, got.ApplierError, wantRuns)
		}
	}
	look("a healthy thread", running, true)
	m.applier.failed(now, "duplicate key")
	look("at the first error", failing, true)
	if got := m.reportedStatus(now, running).Channel.LagSeconds; got != -1 {
		t.Errorf("lag = %d s after an error, want unknown so that clients do not wait for it", got)
	}
	now = now.Add(brokenAfter)
	if !m.applier.failed(now, "duplicate key") {
		t.Error("the applier is not restarted after the backoff")
	}
	look("just restarted", running, false)
	now = now.Add(healthyAfter)
	m.applier.running(now)
	look("after running without errors", running, true)
}

func TestReceiverIsNotRestartedAfterPurge(t *testing.T) {
	off := mysql.Channel{Receiver: mysql.ReceiverOff, ReceiverErrno: 1789}
	for name, c := range map[string]struct {
		channel mysql.Channel
		pointed bool
		waits   bool
	}{
		"the source has purged the missing transactions": {off, false, true},
		"the source was changed since":                   {off, true, false},
		"it was stopped without an error":                {mysql.Channel{Receiver: mysql.ReceiverOff}, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			p := &pass{Engine: &Engine{Memory: &Memory{repointed: c.pointed}}, st: mysql.Status{Channel: c.channel}}
			if err := p.receiverMayStart(time.Unix(1000, 0)); (err != nil) != c.waits {
				t.Errorf("receiverMayStart() = %v, want to wait: %v", err, c.waits)
			}
		})
	}
}

// An eviction that was interrupted after locking the account is not complete: the removed member's session could still
// acknowledge.
func TestBarrierIsUnknownDuringEviction(t *testing.T) {
	m := &Memory{barrier: new(gtid.Set)}
	m.mustEvict([]string{"b"})
	m.toEvict.last = 7
	if _, ok := m.Barrier(); ok {
		t.Error("the barrier is known")
	}
	m.mustEvict([]string{"a", "b"})
	if got := m.toEvict; len(got.accounts) != 2 || got.last != 0 {
		t.Errorf("after a second lock: %+v, want both accounts and last reset", got)
	}
}
