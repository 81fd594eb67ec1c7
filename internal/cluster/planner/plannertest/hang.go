// SPDX-License-Identifier: Apache-2.0

package plannertest

import (
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
)

// Freeze suspends the whole pod, like a paused virtual machine. Messages are handled when it resumes.
func (i *Instance) Freeze() { i.w.disrupt(func() { i.frozen = true }) }

// Thaw resumes a frozen pod.
func (i *Instance) Thaw() {
	if !i.frozen {
		return
	}
	i.frozen, i.woke = false, i.w.now
	i.w.runParked(&i.parked)
	i.w.relinked()
	i.changed()
}

// Hang makes mysqld unresponsive while its manager keeps running. A stalled disk also keeps a new process from
// starting.
func (i *Instance) Hang(kind planner.HangKind) {
	if i.server == nil || i.hang != planner.HangNone {
		return
	}
	i.hang, i.hangSince, i.server.frozen = kind, i.w.now, true
	i.server.linksChanged()
	i.changed()
}

// Fill uses up the free space on the volume. mysqld continues in its preallocated files, so it looks healthy to its
// peers.
func (i *Instance) Fill() {
	if i.server == nil || i.hang != planner.HangNone {
		return
	}
	i.hang, i.hangSince = planner.HangFull, i.w.now
	i.changed()
}

// Unhang ends a hang or frees a full volume.
func (i *Instance) Unhang() {
	if i.hang != planner.HangNone {
		i.hang, i.woke = planner.HangNone, i.w.now
		i.changed()
	}
	s := i.server
	if s == nil || !s.frozen {
		return
	}
	s.frozen, i.woke = false, i.w.now
	i.w.runParked(&s.parked)
	s.linksChanged()
	i.changed()
	i.schedulePass(i.w.soon())
}

// killStuck kills a hung mysqld that does not apply its role (HA rule M5).
func (i *Instance) killStuck() time.Duration {
	if i.effect == i.disk.orders {
		return 0
	}
	i.later(time.Second, func() {
		if s := i.server; s != nil && s.frozen && i.effect != i.disk.orders {
			i.Kill()
		}
	})
	return 0
}

// runParked runs deferred events in order. They may defer further events.
func (w *World) runParked(parked *[]func()) {
	all := *parked
	*parked = nil
	for _, do := range all {
		do()
	}
}

// Leave cordons or uncordons the instance's node.
func (i *Instance) Leave(soon bool) {
	i.Leaving = soon
	i.w.objectsChanged()
}

// Fence sets or clears the user's fence request.
func (i *Instance) Fence(wanted bool) {
	i.FenceWanted = wanted
	i.w.objectsChanged()
}

// Purge removes the binlogs that no member of the in-sync set needs; the retention period is longer than any member's
// lag. Any other instance that lacks them needs a clone.
func (i *Instance) Purge() {
	d := i.disk
	for d.purged < d.applied && i.w.everyMemberHas(i.w.written[d.log[d.purged]]) {
		d.purged++
	}
	d.gone = nil
	for _, t := range d.log[:d.purged] {
		d.gone = d.gone.with(i.w.written[t])
	}
}

func (w *World) everyMemberHas(t transaction) bool {
	return !slices.ContainsFunc(w.Instances, func(i *Instance) bool {
		return slices.Contains(w.HA.InSync, i.member()) && i.disk.held.of(t.source) < t.number
	})
}

// BreakApplier makes an instance unable to apply what it has received, until it is cloned.
func (i *Instance) BreakApplier() {
	if s := i.server; s != nil && s.up && !s.isPrimary {
		i.disk.applierError = "row not found"
		i.changed()
	}
}

// Differ makes a replica's rows known to differ from the primary's, until it is cloned.
func (i *Instance) Differ() {
	if i.disk != nil {
		i.differing = i.disk.marker.Incarnation
		i.w.objectsChanged()
	}
}

// Repair is Differ, with the decision to re-clone the replica from the current primary.
func (i *Instance) Repair() {
	i.repairFrom = i.w.HA.Primary
	i.Differ()
}

// WriteErrant writes directly to the instance, as a privileged user can.
func (i *Instance) WriteErrant() {
	d := i.disk
	d.add(i.w, i.w.wrote(transaction{source: d.source, number: d.held.of(d.source) + 1, at: i.w.now}))
	d.commit(i.w, len(d.log))
	i.changed()
	i.schedulePass(i.w.soon())
}

// Promote submits a promotion request.
func (w *World) Promote(r planner.Request) {
	r.ID = w.id("request")
	w.Request = r
	w.objectsChanged()
}
