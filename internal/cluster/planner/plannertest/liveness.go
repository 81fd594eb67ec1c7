// SPDX-License-Identifier: Apache-2.0

package plannertest

import (
	"fmt"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
)

// recoveryTimeout is how long a cluster may take to recover after the faults end. It covers the planner's deliberate
// waits: the reseed delay and the cooldowns.
const recoveryTimeout = 15 * time.Minute

// endFaults restores all links, nodes and pods, and all volumes that were not destroyed.
func (w *World) endFaults() {
	w.notef("all faults have ended")
	for _, i := range w.ghosts {
		i.endManager()
	}
	w.ghosts = nil
	w.Heal()
	for _, o := range w.Operators {
		o.Lag = 0
		o.Start()
	}
	for _, i := range w.Instances {
		i.Leave(false)
		i.Fence(false)
		i.PowerOn()
		i.Thaw()
		i.Unhang()
		i.CreatePod()
	}
}

// healthy reports whether the primary accepts clients and every instance is in sync.
func (w *World) healthy() bool {
	p := w.find(w.HA.Primary)
	return p != nil && w.HA.Opened && w.HA.Step == "" && p.server != nil && p.server.open && w.scaled() && w.caughtUp(p.server) &&
		!slices.ContainsFunc(w.Instances[:min(len(w.Instances), w.setReplicas())], func(i *Instance) bool { return !i.inSync() && !i.keptErrant() })
}

func (i *Instance) inSync() bool {
	return i.state() == planner.StateRunning && slices.Contains(i.w.HA.InSync, i.member())
}

// keptErrant reports whether an instance has errant transactions that are kept after an accepted data loss.
func (i *Instance) keptErrant() bool {
	return i.w.HA.Keeps(i.member()) && !i.w.Get(i.w.HA.Primary).disk.held.holds(i.disk.held)
}

// Settle runs until the operator's decision has been stable for two minutes, and returns that decision.
func (w *World) Settle() (planner.Decision, error) {
	o := w.Operators[0]
	text, since := "", w.now
	w.Until(recoveryTimeout, func() bool {
		if next := Brief(o.last); next != text {
			text, since = next, w.now
		}
		return w.now-since > 2*time.Minute
	})
	return o.last, w.broken
}

// expectRecovery expects a healthy cluster within recoveryTimeout, or a justified refusal, and then that the operators
// become idle. It returns the recovery time.
func (w *World) expectRecovery() (took time.Duration) {
	began := w.now
	if !w.Until(recoveryTimeout, w.healthy) {
		if w.broken == nil && !w.refusalJustified() {
			w.failf("stuck: %s", w.why())
		}
		return 0
	}
	took = w.now - began
	for _, c := range w.clients {
		c.every = 0
	}
	w.expectQuiescence()
	return took
}

// maxRelapses is how often a healthy cluster may become busy again: a member that delayed commits earlier is removed
// for a while and then rejoins.
const maxRelapses = 5

// expectQuiescence expects that the operators stop writing the status and sending orders.
func (w *World) expectQuiescence() {
	for range maxRelapses {
		w.Run(time.Minute)
		acts := w.counts.Acts
		if w.Run(time.Minute); w.counts.Acts == acts || w.broken != nil {
			return
		}
	}
	w.failf("the operator never becomes idle: %s", w.why())
}

// refusalJustified reports whether the planner is right to refuse, because one of these holds:
//   - No member of the last in-sync set is intact.
//   - Every instance is required and one cannot replicate or has kept errant transactions, so its copy may not be
//     replaced.
//   - The status was lost, and with it the knowledge that a destroyed or reset volume was not needed (ADR 0008).
func (w *World) refusalJustified() bool {
	broken := slices.ContainsFunc(w.Instances, func(i *Instance) bool {
		return i.disk.applierError != "" || i.server != nil && i.server.needsClone
	})
	needed := !w.Spec.Preferred && w.Spec.MinInSync >= min(len(w.Instances), w.setReplicas())
	kept := w.find(w.HA.Primary) != nil && slices.ContainsFunc(w.Instances, (*Instance).keptErrant)
	return needed && (broken || kept) || w.lacksKnownCopy()
}

func (w *World) lacksKnownCopy() bool {
	doubtful := slices.ContainsFunc(w.Instances, func(i *Instance) bool { return !i.intact() })
	return !w.ledger.authoritative && (w.destroyed || doubtful || w.hasPVCWithoutPod()) ||
		!slices.ContainsFunc(w.Instances, (*Instance).intactMember)
}

// intactMember reports whether the instance is in the in-sync set, has lost nothing, and reports itself intact.
func (i *Instance) intactMember() bool {
	return i.disk.marker.Initialized && !i.disk.lostTransactions && i.disk.applierError == "" && i.intact() &&
		slices.Contains(i.w.ledger.members, i.member())
}

// why describes the decision that an operator would make now.
func (w *World) why() string {
	d := planner.Plan(w.View())
	return fmt.Sprintf("%s %q; stored is %s%s", d.Reason, d.Because, briefHA(w.HA), w.whyScaling())
}
