// SPDX-License-Identifier: Apache-2.0

package planner

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// converge sends each instance the order that makes it what it should be, and says what is still missing. Nothing
// is persisted here, so it always applies and comes last.
func converge(v View) (Decision, bool) {
	p, r, _ := v.primary()
	c := convergence{v: v, primary: p, report: r, refused: map[string]string{}}
	c.members, c.others = c.memberList()
	c.orderPrimary()
	for _, i := range v.Instances {
		r, live := i.live()
		switch {
		case i.Name == p.Name:
		case !live:
			c.noteSilent(i)
		case !i.FenceWanted || !c.fence(i, r):
			c.orderOther(i, r)
		}
	}
	return c.decision(), true
}

// convergence collects one pass of converge.
type convergence struct {
	v       View
	primary Instance
	report  Report
	members []Member // who should be on the primary's list
	others  int      // how many others a commit should wait for once it has shrunk

	orders  []Order
	refused map[string]string
	notes   []note
}

// note is something that is not as it should be yet.
type note struct {
	reason Reason
	fact   string
}

// noteOrder is the order in which notes become the decision's reason: what stops writes first.
func noteOrder() []Reason {
	return []Reason{
		ReasonPrimaryDown, ReasonPrimaryClosed, ReasonTooFewInSync, ReasonReplicaRefused, ReasonReplicaLost,
		ReasonRepairingReplica, ReasonProvisioning, ReasonJoiningReplica, ReasonInstanceMissing, ReasonSwitchoverGivenUp,
		ReasonFenceRefused, ReasonInstanceFenced,
	}
}

func (c *convergence) notef(reason Reason, format string, args ...any) {
	c.notes = append(c.notes, note{reason, fmt.Sprintf(format, args...)})
}

// orderPrimary sends the primary its role, when what it has stored is not that, or when it waits to be told that it
// still is the primary.
func (c *convergence) orderPrimary() {
	m, ok := c.report.Marker.Get()
	of, _ := c.v.HA.primaryMember()
	if !ok || m.Incarnation != of.Incarnation {
		c.notef(ReasonPrimaryDown, "%s", c.primary.whyNoReport())
		return
	}
	want := Order{
		Kind: OrderSetRole, Instance: c.primary.Name, Role: RolePrimary,
		InSync: c.v.HA.InSync, MinInSync: c.v.HA.MinInSync,
		Members: c.members, WaitFor: c.waitFor(m),
		Open: c.v.HA.Opened && c.v.HA.Step != stepSwitchover, Drain: c.v.HA.Step == stepSwitchover,
		Replaces: m.Members, ReplacesWaitFor: m.WaitFor,
	}
	if c.differs(m, want) || c.report.State == StateOffline {
		c.orders = append(c.orders, want)
	}
	c.notePrimary()
}

// differs tells that the stored marker is not what the order says, or was stored before the last decision.
func (c *convergence) differs(m Marker, o Order) bool {
	if m.Epoch != c.v.HA.Epoch || m.Revision != c.v.HA.Revision || m.Primary != c.v.HA.Primary || m.Role != o.Role {
		return true
	}
	if o.Role == RoleReplica {
		return m.Source != o.Source || m.Acking != o.Acking
	}
	return m.WaitFor != o.WaitFor || m.Open != o.Open || m.Drain != o.Drain || !slices.Equal(m.Members, o.Members)
}

func (c *convergence) notePrimary() {
	s, running := c.report.Server.Get()
	switch {
	case c.report.State != StateRunning || !running:
		c.notef(ReasonPrimaryDown, "%s is %s%s", c.primary.Name, c.report.State, because(c.report.Why))
		if all, _, _ := electable(c.v); c.v.HA.Opened && judge(c.v).dead {
			c.notef(ReasonPrimaryDown, "it is waited for, because %s", whyNotSoon(c.v, all))
		}
	case !c.v.HA.Opened:
		c.notef(ReasonPrimaryClosed, "%d of at least %d instances hold what %s has", 1+len(holders(c.v, c.report)), c.v.Spec.bound(), c.primary.Name)
	case !s.Open:
		c.notef(ReasonPrimaryClosed, "%s opens when every member of its list holds what it has%s", c.primary.Name, because(c.report.Why))
	}
	c.noteStays()
	if c.v.HA.Opened {
		c.noteAwaited()
	}
}

// noteStays says why a primary that is to go does not.
func (c *convergence) noteStays() {
	reason := ReasonSwitchoverGivenUp
	if c.primary.FenceWanted {
		reason = ReasonFenceRefused
	}
	targets, enough := relief(c.v, c.report)
	switch {
	case !leaving(c.primary, c.report):
	case enough && len(targets) == 0:
		c.notef(reason, "%s and stays primary for now: the others have much to apply first", whyRelieved(c.primary))
	case !enough:
		c.notef(reason, "%s and stays primary: fewer than %d others could go on without it", whyRelieved(c.primary), max(1, c.v.Spec.bound()))
	case c.v.reliefRests(c.primary, c.report):
		c.notef(reason, "%s and stays primary for now: another change ended a moment ago", whyRelieved(c.primary))
	}
}

// noteAwaited names the members for which writes wait.
func (c *convergence) noteAwaited() {
	for _, m := range without(c.v.HA.InSync, c.primary.member()) {
		i, _ := c.v.instance(m.Name)
		if why, sure := lost(c.v, c.report, m); sure && !mayLose(c.v, m) && !acknowledges(i, m) {
			c.notef(ReasonTooFewInSync, "%s; writes wait for it, because at least %d instances must hold each", why, c.v.HA.MinInSync)
		}
	}
}

// acknowledges tells that a member does so all the same, as one does that cannot apply: no write waits for it.
func acknowledges(i Instance, m Member) bool {
	r, live := i.live()
	s, running := r.Server.Get()
	return live && running && i.member() == m && r.Hang.Kind == HangNone && s.ReplicaStatus && s.ReceiverConnected
}

func (c *convergence) noteSilent(i Instance) {
	if i.Ordinal < c.v.Spec.Replicas {
		c.notef(ReasonInstanceMissing, "%s", i.silentBecause())
	}
}

// fence stops an instance that a person wants stopped. It returns false while that cannot be: others count on it.
func (c *convergence) fence(i Instance, r Report) (done bool) {
	m, _ := r.Marker.Get()
	switch {
	case r.State == StateEmpty:
		c.notef(ReasonInstanceFenced, "%s is empty, and is not filled because it is to be fenced", i.Name)
		return true
	case r.State == StateQuarantined || !c.v.ours(m):
		return false
	case c.v.HA.lists(i.member()) && !mayLose(c.v, i.member()):
		c.notef(ReasonFenceRefused, "%s is to be fenced and is needed: fewer than %d instances would be in sync", i.Name, max(1, c.v.HA.MinInSync))
		return false
	case c.v.HA.lists(i.member()) || listed(c.report, i.member()) || c.acking(i, m):
		return false
	}
	want := Order{Kind: OrderSetRole, Instance: i.Name, Role: RoleFenced, InSync: c.v.HA.InSync, MinInSync: c.v.HA.MinInSync}
	if c.differs(m, want) {
		c.orders = append(c.orders, want)
	}
	c.notef(ReasonInstanceFenced, "%s is fenced, because a person wants it so", i.Name)
	return true
}

// orderOther sends an instance that is not the primary on its way: a clone, its role, or a reason why not.
func (c *convergence) orderOther(i Instance, r Report) {
	m, marked := r.Marker.Get()
	switch {
	case r.State == StateEmpty:
		c.provision(i, r)
	case r.State == StateCloning:
		c.notef(ReasonProvisioning, "%s is being cloned", i.Name)
	case r.State == StateQuarantined || r.State == StateInitializing || !marked || !m.Initialized:
		c.refuse(i, fmt.Sprintf("%s is %s%s", i.Name, r.State, because(r.Why)))
	case m.ClusterUID != c.v.HA.ClusterUID:
		c.refuse(i, fmt.Sprintf("%s holds data of another cluster (%s)", i.Name, m.ClusterUID))
	case c.v.HA.Reprovision == i.member():
		c.reclone(i)
	default:
		c.follow(i, r, m)
	}
}

func (c *convergence) refuse(i Instance, why string) {
	c.refused[i.Name] = why
	c.notef(ReasonReplicaRefused, "%s", why)
}

// provision fills an empty instance from an idle donor. One clone at a time: a donor serves one, and the disks of
// the others are left alone.
func (c *convergence) provision(i Instance, r Report) {
	donor, ok := c.donor(i)
	if !ok || c.cloneOrdered() {
		c.notef(ReasonProvisioning, "%s waits for a donor%s", i.Name, because(r.Why))
		return
	}
	c.orders = append(c.orders, Order{Kind: OrderClone, Instance: i.Name, Donor: donor})
	c.notef(ReasonProvisioning, "%s is cloned from %s%s", i.Name, donor, because(r.Why))
}

// reclone carries out the stored intent to replace the data of one incarnation.
func (c *convergence) reclone(i Instance) {
	donor, ok := c.donor(i)
	if !ok || c.cloneOrdered() {
		c.notef(ReasonRepairingReplica, "%s waits for a donor", i.Name)
		return
	}
	c.orders = append(c.orders, Order{
		Kind: OrderClone, Instance: i.Name, Donor: donor, Reprovision: c.v.HA.Reprovision.Incarnation,
	})
	c.notef(ReasonRepairingReplica, "%s is cloned again from %s", i.Name, donor)
}

// cloneOrdered tells that a clone is under way or about to be.
func (c *convergence) cloneOrdered() bool {
	under := slices.ContainsFunc(c.v.Instances, func(i Instance) bool {
		r, live := i.live()
		return live && (r.State == StateCloning || r.Lending)
	})
	return under || slices.ContainsFunc(c.orders, func(o Order) bool { return o.Kind == OrderClone })
}

// donor prefers an in-sync replica, to spare the primary; while the primary is closed it has nothing else to do,
// and a replica would have to stop applying. A donor has complete data of this cluster (I3).
func (c *convergence) donor(recipient Instance) (string, bool) {
	if c.v.HA.Opened {
		sets, _ := c.report.GTID.Get()
		for _, i := range c.v.Instances {
			// What the primary has purged a clone must bring: a dump had made it known there only, and replicas were cloned from each other for ever.
			if i.Name != recipient.Name && mayGive(c.v, i) && i.held().Contains(sets.Purged) {
				return i.Name, true
			}
		}
	}
	_, running := c.report.Server.Get()
	return c.primary.Name, running && c.report.State == StateRunning && applied(c.report)
}

// idleLag is how old the transaction may be that a donor applies.
const idleLag = 5 * time.Second

// mayGive tells that a replica is fit to be a donor. It must stop to apply, and one in a long ALTER does not: it was asked again and again, and
// killed when it was to follow somebody else.
func mayGive(v View, i Instance) bool {
	r, live := i.live()
	s, running := r.Server.Get()
	if lag, _ := s.Lag.Get(); lag > idleLag && !r.Lending {
		return false
	}
	return live && running && i.Name != v.HA.Primary && r.stays() && !s.NeedsClone &&
		slices.Contains(v.HA.InSync, i.member()) && s.ReplicaStatus && (s.ApplierRunning || r.Lending)
}

// follow sends a replica its role. What it has and the primary lacks it finds out itself before it attaches: the server's
// own check knows its own UUID only (ha-rules A1).
func (c *convergence) follow(i Instance, r Report, m Marker) {
	if i.errant() && c.v.keeps(i) {
		c.refuse(i, i.whyErrant())
		return
	}
	if c.v.givenUp(i) && rewindable(i) {
		c.orders = append(c.orders, Order{Kind: OrderRewind, Instance: i.Name, Discard: i.errantSet()})
		c.notef(ReasonRepairingReplica, "%s, and nobody was told that they are committed: they are cut", i.whyErrant())
		return
	}
	want := Order{
		Kind: OrderSetRole, Instance: i.Name, Role: RoleReplica,
		InSync: c.v.HA.InSync, MinInSync: c.v.HA.MinInSync,
		Source: c.source(r, m), Acking: c.acking(i, m),
	}
	if c.differs(m, want) && !c.holdsBack(r, m) {
		c.orders = append(c.orders, want)
	}
	c.noteReplica(i, r)
}

// noteReplica says why a replica is not in sync.
func (c *convergence) noteReplica(i Instance, r Report) {
	switch {
	case r.Hang.Kind != HangNone && !c.v.HA.lists(i.member()):
		c.notef(ReasonReplicaLost, "%s hangs%s", i.Name, because(r.Hang.Why))
	case broken(i):
		c.notef(ReasonRepairingReplica, "%s", whyBroken(i))
		c.noteNeeded(i, r)
	case i.errant():
		c.notef(ReasonJoiningReplica, "%s", i.whyErrant())
	case !slices.Contains(c.v.HA.InSync, i.member()):
		c.notef(ReasonJoiningReplica, "%s is %s and not in sync yet%s", i.Name, r.State, because(r.Why))
	}
}

// noteNeeded says what a person can do where a broken replica is still needed: it is one of the few copies of what was
// acknowledged, and a clone would begin by removing it.
func (c *convergence) noteNeeded(i Instance, r Report) {
	if m := i.member(); c.v.HA.lists(m) && !mayLose(c.v, m) && r.stays() {
		c.notef(ReasonRepairingReplica, "minInSync needs the copy on %s, so it is not cloned: raise replicas by one, "+
			"or lower minInSync until it is", i.Name)
	}
}

// source is whom a replica follows. A primary that was just replaced is told to stop serving at once, whether or not the next
// one takes followers yet.
func (c *convergence) source(r Report, m Marker) string {
	if c.takes(r) || c.v.following(m) {
		return c.primary.Name
	}
	return ""
}

// holdsBack tells that a replica is harmless where it is until the primary takes followers.
func (c *convergence) holdsBack(r Report, m Marker) bool {
	return m.Role == RoleReplica && m.Epoch < c.v.HA.Epoch && !c.takes(r)
}

// takes tells that the primary lets an instance follow. One that was a replica until now will in a moment, and clients wait for the
// others to come: they get ready meanwhile, and log in when they may.
func (c *convergence) takes(r Report) bool {
	return applied(c.report) || c.wasReplica() && r.State == StateRunning
}

// wasReplica tells that the primary has just been elected. Nothing waits for an acknowledgement there.
func (c *convergence) wasReplica() bool {
	m, ok := c.report.Marker.Get()
	return ok && !c.v.HA.Opened && m.Role == RoleReplica
}

// acking tells whether the replica is to acknowledge. An ACK that counts before the primary waits for it would release a commit that no
// member holds (ha-rules A4); so the primary lets it in for that only then. The replica is told in advance all the same: from the moment
// when the primary waits until the replica has come, nobody can write. It ends when the primary no longer waits for it.
func (c *convergence) acking(i Instance, m Marker) bool {
	already := c.v.following(m) && m.Acking
	member := slices.Contains(c.members, i.member())
	if !applied(c.report) {
		return already || c.wasReplica() && member
	}
	if member {
		return true
	}
	// Left out of the list: it goes on until nothing waits for it any more, so that a planned stop stalls nothing. Once it has
	// lost its connection it is let in only to catch up.
	r, _ := i.live()
	s, _ := r.Server.Get()
	return already && s.ReceiverConnected && !waitsForListOnly(c.report)
}

func (c *convergence) decision() Decision {
	d := Decision{Reason: ReasonHealthy, Orders: c.orders, Available: availability(c.report)}
	if len(c.refused) > 0 {
		d.Refused = maps.Clone(c.refused)
	}
	for _, n := range c.notes {
		d.Because = append(d.Because, n.fact)
	}
	d.Because = longest(d.Because)
	for _, reason := range noteOrder() {
		if slices.ContainsFunc(c.notes, func(n note) bool { return n.reason == reason }) {
			d.Reason = reason
			break
		}
	}
	d.Progressing = len(c.orders) > 0 || !slices.Contains(waitsForOthers(), d.Reason)
	if d.Reason == ReasonTooFewInSync {
		d.Available = Of(false)
	}
	if d.Reason != ReasonHealthy || len(c.orders) > 0 {
		d.Wait = lookAgain
	}
	return d
}

// longest sorts facts, and leaves out those that another begins with.
func longest(facts []string) []string {
	slices.SortFunc(facts, func(a, b string) int { return strings.Compare(b, a) })
	facts = slices.CompactFunc(facts, func(a, b string) bool { return strings.HasPrefix(a, b) || strings.HasPrefix(b, a) })
	slices.Reverse(facts)
	return facts
}

// waitsForOthers are the reasons about which the operator itself does nothing.
func waitsForOthers() []Reason {
	return []Reason{
		ReasonHealthy, ReasonReplicaRefused, ReasonReplicaLost, ReasonTooFewInSync, ReasonSwitchoverGivenUp, ReasonFenceRefused, ReasonInstanceFenced,
	}
}
