// SPDX-License-Identifier: Apache-2.0

package plannertest

import (
	"fmt"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/planner"
)

// ledger is what clients were told, and what follows from it for everybody else.
type ledger struct {
	// acked is what was acknowledged, and what could be read: neither may ever be gone. answered is the first alone.
	acked, answered counters
	// everAcked is like acked, but still includes the writes whose loss the user has accepted.
	everAcked counters
	// members is the in-sync set with which a primary was last open: whoever is whole among them can go on.
	members []planner.Member
	// epoch is the highest in which a write was acknowledged, by whom.
	epoch  int64
	leader *Instance
	// primaries are those of the epochs that were stored.
	primaries map[int64]string
	// authoritative tells that the stored in-sync set is the truth: not after a status was lost, until the cluster that
	// was adopted opens.
	authoritative bool
	dirty         bool
}

func (l *ledger) show(t transaction) {
	l.acked, l.everAcked = l.acked.with(t), l.everAcked.with(t)
	l.dirty = true
}

// check looks whether an invariant is broken. Nothing that it looks at changes without a mark.
func (w *World) check() {
	if !w.ledger.dirty {
		return
	}
	w.ledger.dirty = false
	if w.ledger.authoritative {
		w.checkHeld()
	}
}

// checkSoon marks that something changed that check looks at.
func (w *World) checkSoon() { w.ledger.dirty = true }

// Audit looks at what was acknowledged in a world whose state is kept by somebody else.
func (w *World) Audit() error {
	if w.HA.Opened {
		w.checkHeld()
	}
	return w.broken
}

// checkHeld is I1: every member of the stored set holds every acknowledged write, unless a fault took its data.
func (w *World) checkHeld() {
	for _, i := range w.everybody() {
		d := i.disk
		if !d.marker.Initialized || !slices.Contains(w.HA.InSync, i.member()) {
			continue
		}
		if !d.torn && !d.held.holds(w.ledger.acked) {
			w.failf("I1: %s is in the in-sync set and lacks acknowledged %s", i.Name, w.set(d.held, w.ledger.acked))
		}
	}
}

// acknowledged takes down that a client was told. It checks I2: nobody acknowledges what is not in the history of the
// highest epoch.
func (w *World) acknowledged(s *server, t transaction) {
	l := &w.ledger
	w.counts.Acknowledged++
	l.answered = l.answered.with(t)
	switch {
	case s.epoch > l.epoch || l.leader == nil:
		l.epoch, l.leader = s.epoch, s.i
	case s.epoch == l.epoch && l.leader != s.i:
		w.failf("I2: %s and %s both acknowledge in epoch %d", l.leader.Name, s.i.Name, l.epoch)
	case s.epoch < l.epoch && l.leader.disk.held.of(t.source) < t.number:
		w.failf("I2: %s acknowledges in epoch %d what %s of epoch %d lacks", s.i.Name, s.epoch, l.leader.Name, l.epoch)
	}
}

// opened is I1 for those who read: whoever lets clients in has every acknowledged write, whatever happened before.
func (w *World) opened(s *server) {
	w.notef("%s lets clients in", s.i.Name)
	if held := s.i.disk.held; !held.holds(w.ledger.acked) {
		w.failf("I1: %s lets clients in and lacks acknowledged %s", s.i.Name, w.set(held, w.ledger.acked))
	}
	for _, t := range s.i.disk.log[:s.i.disk.applied] {
		w.ledger.show(w.written[t])
	}
}

// checkNumber is I10: no GTID is handed out twice, since two that have it would have different rows.
func (w *World) checkNumber(t transaction) {
	if t.number <= w.highest.of(t.source) {
		w.failf("I10: %s:%d is written a second time", w.sources[t.source], t.number)
	}
	w.highest = w.highest.with(t)
}

// checkStored looks at a change of the stored state that an operator made.
func (w *World) checkStored(before, after planner.HA) {
	l := &w.ledger
	if l.primaries == nil {
		l.primaries = map[int64]string{}
	}
	if p, known := l.primaries[after.Epoch]; known && p != after.Primary && p != "" && !w.Bug.Unchecked {
		w.failf("I4: epoch %d has the primaries %s and %s", after.Epoch, p, after.Primary)
	}
	l.primaries[after.Epoch] = after.Primary
	lossAccepted := acceptsLoss(before, after)
	if after.Opened || lossAccepted {
		l.members = after.InSync
	}
	// An answer to a person that was stored in a status restored from an older copy does not make its set the truth.
	asBefore := before.Opened && before.Epoch == after.Epoch && slices.Equal(before.InSync, after.InSync)
	switch {
	case after.Opened && asBefore:
	case after.Opened || after.Step == "Bootstrap":
		l.authoritative = true
	case after.Step == "Adopt":
		l.authoritative = false
	}
	if lossAccepted {
		w.overridden(after)
	}
	w.checkElection(before, after)
	if before.Primary != "" && before.Primary != after.Primary {
		w.primaryChanged(before)
	}
}

// acceptsLoss tells that a change overrides an in-sync set. Only a person has that done, and gets an answer; an adoption keeps data by itself.
func acceptsLoss(before, after planner.HA) bool {
	return len(after.Kept) > len(before.Kept) && (after.Step != "Adopt" || after.Answered != before.Answered)
}

// checkElection looks at what is true when an election begins and when it ends, whatever the operator saw. It begins only if
// the primary does not serve (I5), and ends only when the old one can acknowledge nothing any more, since the new one does not
// receive from it (I2).
func (w *World) checkElection(before, after planner.HA) {
	switch {
	case before.Step == "" && after.Step == "Elect" && w.serves(before):
		w.failf("I5: an election begins, and %s serves and is heard by all who are in sync", before.Primary)
	case before.Step == "Elect" && after.Step == "Promote" && before.Primary != after.Primary && !acceptsLoss(before, after):
		i := w.find(after.Primary)
		if slices.Contains(before.InSync, i.member()) && i.disk.marker.Epoch < before.Epoch {
			w.failf("I2: %s becomes primary, and %s can still acknowledge", i.Name, before.Primary)
		}
	}
}

// steadily is for how long something must have been so that everybody has heard of it.
const steadily = 10 * time.Second

// serves tells that the primary lets clients in, and that all others in sync have received from it for long. One that waits for somebody who was left out,
// since it was not told of that, serves nobody. Nor does one that was to wait for a replica which joins and has lost it: where the order did not arrive it
// serves, and no operator that does not hear it can tell.
func (w *World) serves(ha planner.HA) bool {
	p := w.find(ha.Primary)
	if p == nil || p.server == nil || !p.server.open || p.server.stopped() || p.hanging().Kind != planner.HangNone ||
		p.woke > 0 && w.now-p.woke < steadily {
		return false
	}
	hears := map[planner.Member]bool{}
	for _, c := range p.server.sessions {
		if c.works() && w.now-c.began > steadily {
			hears[c.member] = true
		}
	}
	return len(hears) >= p.server.count &&
		!slices.ContainsFunc(slices.Concat(ha.InSync, ha.Joining), func(m planner.Member) bool { return m != p.member() && !hears[m] })
}

// checkObeyed is I4 for who obeys: an instance does not go back, and has one primary in an epoch.
func (w *World) checkObeyed(i *Instance, from planner.HA) {
	m := &i.disk.marker
	switch {
	case m.ClusterUID != from.ClusterUID:
	case from.Epoch < m.Epoch || from.Epoch == m.Epoch && from.Revision < m.Revision:
		w.failf("I4: %s goes back from %d.%d to %d.%d", i.Name, m.Epoch, m.Revision, from.Epoch, from.Revision)
	case from.Epoch == m.Epoch && m.Primary != "" && from.Primary != "" && from.Primary != m.Primary:
		w.failf("I4: %s obeys %s and %s in epoch %d", i.Name, m.Primary, from.Primary, m.Epoch)
	}
}

// overridden forgives what was lost by somebody's will.
func (w *World) overridden(after planner.HA) {
	if !w.Request.AcceptDataLoss {
		w.failf("I1: the in-sync set was overridden, and nobody asked for it")
	}
	w.counts.Losses++
	if p := w.find(after.Primary); p != nil {
		for source := range w.ledger.acked {
			w.ledger.acked[source] = min(w.ledger.acked[source], p.disk.held.of(int32(source)))
		}
	}
}

// overwritten is I6: nobody cuts or clones over the last copy of an acknowledged write, nor over data that only a person
// may give up.
func (w *World) overwritten(i *Instance, log []int32) {
	kept := w.HA.Keeps(i.member())
	for _, t := range log {
		tx := w.written[t]
		if (kept || tx.number <= w.ledger.acked.of(tx.source)) && !w.heldElsewhere(i, tx) {
			w.failLastCopy(i, tx)
			return
		}
	}
}

// checkRewind checks I6 when a rewind removes log from an instance. keptWhenOrdered reports whether the instance was in
// HA.Kept when it accepted the order.
//
// An accepted rewind is stored on the volume and cannot be recalled, so an adoption may add the instance to HA.Kept
// while it runs. That does not protect transactions that were never acknowledged or visible to a client. It does
// protect all others.
func (w *World) checkRewind(i *Instance, log []int32, keptWhenOrdered bool) {
	for _, t := range log {
		tx := w.written[t]
		protected := keptWhenOrdered ||
			tx.number <= w.ledger.acked.of(tx.source) ||
			w.HA.Keeps(i.member()) && tx.number <= w.ledger.everAcked.of(tx.source)
		if protected && !w.heldElsewhere(i, tx) {
			w.failLastCopy(i, tx)
			return
		}
	}
}

func (w *World) failLastCopy(i *Instance, tx transaction) {
	kind := "kept"
	if tx.number <= w.ledger.everAcked.of(tx.source) {
		kind = "acknowledged"
	}
	w.failf("I6: the last copy of %s transaction %s:%d is overwritten on %s", kind, w.sources[tx.source], tx.number, i.Name)
}

func (w *World) heldElsewhere(than *Instance, t transaction) bool {
	return slices.ContainsFunc(w.everybody(), func(i *Instance) bool { return i != than && i.disk.held.of(t.source) >= t.number })
}

// sampled is how seldom the expensive checks of a decision are made.
const sampled = 64

// checkDecision looks at a decision before it is carried out: its own invariants, and that the same view gives the same
// decision.
func (w *World) checkDecision(o *Operator, v planner.View, d planner.Decision) {
	if err := planner.Check(v, d); err != nil && !w.Bug.Unchecked {
		w.failf("%s decides %s: %w", o.Name, d.Reason, err)
	}
	if available, known := d.Available.Get(); known && !available && len(d.Orders) == 0 && d.Persist == nil {
		w.counts.Refusals++
	}
	if w.Bug.Name != "" || o.plans%sampled != 0 {
		return
	}
	text := Describe(d)
	if again := Describe(planner.Plan(v)); again != text {
		w.failf("the same view gives %s and %s", text, again)
	}
}

// Describe writes all of a decision.
func Describe(d planner.Decision) string {
	text := fmt.Sprintf("%s %q %+v %v %v", d.Reason, d.Because, d.Orders, d.Refused, d.Wait)
	if d.Persist != nil {
		text += fmt.Sprintf(" %+v", *d.Persist)
	}
	return text
}
