// SPDX-License-Identifier: Apache-2.0

package plannertest

import (
	"fmt"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
)

// ledger records what clients have seen, for the invariant checks.
type ledger struct {
	// acked is what was acknowledged or visible to readers; neither may be lost. answered is only what was acknowledged.
	acked, answered counters
	// everAcked is like acked, but still includes the writes whose loss the user has accepted.
	everAcked counters
	// members is the last in-sync set of an open primary. Any intact one of them can take over.
	members []planner.Member
	// epoch is the highest epoch in which a write was acknowledged, and leader is its primary.
	epoch  int64
	leader *Instance
	// primaries maps each stored epoch to its primary.
	primaries map[int64]string
	// authoritative is true if the stored in-sync set is correct. It is false from the loss of the status until the
	// adopted cluster opens.
	authoritative bool
	dirty         bool
}

func (l *ledger) show(t transaction) {
	l.acked, l.everAcked = l.acked.with(t), l.everAcked.with(t)
	l.dirty = true
}

// check checks I1 if anything it depends on has changed.
func (w *World) check() {
	if !w.ledger.dirty {
		return
	}
	w.ledger.dirty = false
	if w.ledger.authoritative {
		w.checkHeld()
	}
}

// checkSoon marks a change that check depends on.
func (w *World) checkSoon() { w.ledger.dirty = true }

// Audit checks the acknowledged writes of a world whose HA state is stored externally.
func (w *World) Audit() error {
	if w.HA.Opened {
		w.checkHeld()
	}
	return w.broken
}

// checkHeld is I1: every member of the stored set holds every acknowledged write, unless a fault took its data.
func (w *World) checkHeld() {
	for _, i := range w.allInstances() {
		d := i.disk
		if !d.marker.Initialized || !slices.Contains(w.HA.InSync, i.member()) {
			continue
		}
		if !d.lostTransactions && !d.held.holds(w.ledger.acked) {
			w.failf("I1: %s is in the in-sync set and lacks acknowledged %s", i.Name, w.set(d.held, w.ledger.acked))
		}
	}
}

// acknowledged records an acknowledgement and checks I2: no instance acknowledges a write that is not in the history
// of the highest epoch.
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

// opened checks I1 for readers: a primary that accepts clients has every acknowledged write.
func (w *World) opened(s *server) {
	w.notef("%s accepts clients", s.i.Name)
	if held := s.i.disk.held; !held.holds(w.ledger.acked) {
		w.failf("I1: %s accepts clients and lacks acknowledged %s", s.i.Name, w.set(held, w.ledger.acked))
	}
	for _, t := range s.i.disk.log[:s.i.disk.applied] {
		w.ledger.show(w.written[t])
	}
}

// checkNumber checks I10: no GTID is generated twice, which would give two instances equal sets and different rows.
func (w *World) checkNumber(t transaction) {
	if t.number <= w.highest.of(t.source) {
		w.failf("I10: %s:%d is written a second time", w.sources[t.source], t.number)
	}
	w.highest = w.highest.with(t)
}

// checkStored checks a status write by an operator.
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
	// Answering a request in a restored status does not make its in-sync set authoritative.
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

// acceptsLoss reports whether a write overrides the in-sync set. That needs a request, which is answered; an adoption
// can also add to Kept without one.
func acceptsLoss(before, after planner.HA) bool {
	return len(after.Kept) > len(before.Kept) && (after.Step != "Adopt" || after.Answered != before.Answered)
}

// checkElection checks the real state at the start and end of an election, whatever the operator observed. An election
// starts only if the primary is not serving (I5), and ends only when the new primary has stopped receiving, so that
// the old one cannot acknowledge (I2).
func (w *World) checkElection(before, after planner.HA) {
	switch {
	case before.Step == "" && after.Step == "Elect" && w.serves(before):
		w.failf("I5: an election starts while %s is serving and all in-sync replicas are connected", before.Primary)
	case before.Step == "Elect" && after.Step == "Promote" && before.Primary != after.Primary && !acceptsLoss(before, after):
		i := w.find(after.Primary)
		if slices.Contains(before.InSync, i.member()) && i.disk.marker.Epoch < before.Epoch {
			w.failf("I2: %s becomes primary, and %s can still acknowledge", i.Name, before.Primary)
		}
	}
}

// stableFor is how long a state must have lasted for every operator to have observed it.
const stableFor = 10 * time.Second

// serves reports whether the primary accepts clients and all other members have been connected for stableFor. A
// primary that still waits for a removed member does not serve. Nor does one that has lost a joining replica: it may
// serve if the order never arrived, but an operator that cannot reach it cannot know that.
func (w *World) serves(ha planner.HA) bool {
	p := w.find(ha.Primary)
	if p == nil || p.server == nil || !p.server.open || p.server.stopped() || p.hanging().Kind != planner.HangNone ||
		p.woke > 0 && w.now-p.woke < stableFor {
		return false
	}
	hears := map[planner.Member]bool{}
	for _, c := range p.server.sessions {
		if c.works() && w.now-c.began > stableFor {
			hears[c.member] = true
		}
	}
	return min(len(hears), p.server.ackers()) >= p.server.count &&
		!slices.ContainsFunc(slices.Concat(ha.InSync, ha.Joining), func(m planner.Member) bool { return m != p.member() && !hears[m] })
}

// checkObeyed checks I4 for the receiver of an order: its epoch and revision never decrease, and it has one primary
// per epoch.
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

// overridden removes from the ledger the writes whose loss the user accepted.
func (w *World) overridden(after planner.HA) {
	if !w.Request.AcceptDataLoss {
		w.failf("I1: the in-sync set was overridden without a request")
	}
	w.counts.Losses++
	if p := w.find(after.Primary); p != nil {
		for source := range w.ledger.acked {
			w.ledger.acked[source] = min(w.ledger.acked[source], p.disk.held.of(int32(source)))
		}
	}
}

// overwritten checks I6 for a clone: it destroys neither the last copy of an acknowledged write nor data that only the
// user may discard.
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
	return slices.ContainsFunc(w.allInstances(), func(i *Instance) bool { return i != than && i.disk.held.of(t.source) >= t.number })
}

// sampleEvery is the interval, in decisions, of the expensive determinism check.
const sampleEvery = 64

// checkDecision checks a decision's invariants before it is carried out, and that the same view gives the same
// decision.
func (w *World) checkDecision(o *Operator, v planner.View, d planner.Decision) {
	if err := planner.Check(v, d); err != nil && !w.Bug.Unchecked {
		w.failf("%s decides %s: %w", o.Name, d.Reason, err)
	}
	if available, known := d.Available.Get(); known && !available && len(d.Orders) == 0 && d.Persist == nil {
		w.counts.Refusals++
	}
	if w.Bug.Name != "" || o.plans%sampleEvery != 0 {
		return
	}
	text := Describe(d)
	if again := Describe(planner.Plan(v)); again != text {
		w.failf("the same view gives %s and %s", text, again)
	}
}

// Describe formats a decision in full.
func Describe(d planner.Decision) string {
	text := fmt.Sprintf("%s %q %+v %v %v", d.Reason, d.Because, d.Orders, d.Refused, d.Wait)
	if d.Persist != nil {
		text += fmt.Sprintf(" %+v", *d.Persist)
	}
	return text
}
