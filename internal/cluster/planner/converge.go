// SPDX-License-Identifier: Apache-2.0

package planner

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// converge sends each instance the order that moves it to its desired state, and reports what is still missing. It
// persists nothing, always applies, and is the last row of the table.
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
			c.noteUnreachable(i)
		case !i.FenceWanted || !c.fence(i, r):
			c.orderOther(i, r)
		}
	}
	return c.decision(), true
}

// convergence holds the state of one call of converge.
type convergence struct {
	v       View
	primary Instance
	report  Report
	members []Member // the desired acknowledgement list of the primary
	others  int      // how many replicas a commit waits for once a shrink is complete

	orders  []Order
	refused map[string]string
	notes   []note
}

// note is a deviation from the desired state.
type note struct {
	reason Reason
	fact   string
}

// noteOrder is the precedence of notes for the decision's reason. Those that block writes come first.
func noteOrder() []Reason {
	return []Reason{
		ReasonPrimaryDown, ReasonPrimaryClosed, ReasonTooFewInSync, ReasonReplicaRefused, ReasonReplicaLost,
		ReasonRepairingReplica, ReasonProvisioning, ReasonJoiningReplica, ReasonInstanceMissing, ReasonSwitchoverGivenUp,
		ReasonSwitchingOver, ReasonFenceRefused, ReasonInstanceFenced,
	}
}

func (c *convergence) notef(reason Reason, format string, args ...any) {
	c.notes = append(c.notes, note{reason, fmt.Sprintf(format, args...)})
}

// orderPrimary sends the primary its role if the stored order differs, or if the instance is waiting for confirmation
// that it is still the primary.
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

// differs reports whether the stored marker differs from the order or predates the last decision.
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
		c.notef(ReasonPrimaryDown, "%s is %s%s", c.primary.Name, c.report.State, detail(c.report.Why))
		if all, _, _ := electable(c.v); c.v.HA.Opened && assessPrimary(c.v).dead {
			c.notef(ReasonPrimaryDown, "failover is postponed because %s", whyNoQuickFailover(c.v, all))
		}
	case !c.v.HA.Opened:
		c.notef(ReasonPrimaryClosed, "%d of the required %d instances hold the transactions of %s", 1+len(holders(c.v, c.report)), c.v.Spec.requiredCopies(), c.primary.Name)
	case !s.Open:
		c.notef(ReasonPrimaryClosed, "%s accepts clients once all of its semi-sync replicas hold its transactions%s", c.primary.Name, detail(c.report.Why))
	}
	c.noteBlockedSwitchover()
	if c.v.HA.Opened {
		c.noteBlockingMembers()
	}
}

// noteBlockedSwitchover reports why a primary that should be replaced by a switchover is still the primary.
func (c *convergence) noteBlockedSwitchover() {
	if !leaving(c.primary, c.report) {
		return
	}
	reason := ReasonSwitchoverGivenUp
	if c.primary.FenceWanted {
		reason = ReasonFenceRefused
	}
	targets, enough := autoSwitchoverTargets(c.v, c.report)
	switch {
	case enough && len(targets) == 0:
		c.notef(reason, "%s but remains the primary for now: %s", whyAutoSwitchover(c.primary), c.v.whyNoTarget(c.report))
	case !enough:
		c.notef(reason, "%s but remains the primary: fewer than %d other instances could continue without it", whyAutoSwitchover(c.primary), max(1, c.v.Spec.requiredCopies()))
	case c.v.inSwitchoverCooldown(c.primary, c.report):
		c.notef(reason, "%s but remains the primary for now: %s", whyAutoSwitchover(c.primary), whyCooldown)
	case c.v.HA.Opened && c.v.HA.Step != stepSwitchover && !hasWarmTarget(c.primary, c.report, targets):
		c.notef(ReasonSwitchingOver, "%s; waiting up to a minute until %s has loaded its buffer pool", whyAutoSwitchover(c.primary), targets[0].Name)
	}
}

// noteBlockingMembers reports the members that block writes.
func (c *convergence) noteBlockingMembers() {
	for _, m := range without(c.v.HA.InSync, c.primary.member()) {
		i, _ := c.v.instance(m.Name)
		stays := !mayRemove(c.v, m) || c.report.reachable() && c.v.mayReplaceIsolated(c.report, m)
		if why, sure := memberLost(c.v, c.report, m); sure && stays && !acknowledges(i, m) {
			c.notef(ReasonTooFewInSync, "%s; writes are blocked because at least %d instances must hold each write", why, c.v.HA.MinInSync)
		}
	}
}

// acknowledges reports whether a member still acknowledges commits, as one with a failed applier does. Such a member
// blocks no writes.
func acknowledges(i Instance, m Member) bool {
	r, live := i.live()
	s, running := r.Server.Get()
	return live && running && i.member() == m && r.Hang.Kind == HangNone && s.ReplicaStatus && s.ReceiverConnected
}

func (c *convergence) noteUnreachable(i Instance) {
	if i.Ordinal < c.v.Spec.Replicas {
		c.notef(ReasonInstanceMissing, "%s", i.whyUnreachable())
	}
}

// fence stops an instance at the user's request. It returns false while the cluster still depends on the instance.
func (c *convergence) fence(i Instance, r Report) (done bool) {
	m, _ := r.Marker.Get()
	switch {
	case r.State == StateEmpty:
		c.notef(ReasonInstanceFenced, "%s is empty and is not provisioned because fencing is requested", i.Name)
		return true
	case r.State == StateQuarantined || !c.v.ownsData(m):
		return false
	case c.v.HA.lists(i.member()) && !mayRemove(c.v, i.member()):
		c.notef(ReasonFenceRefused, "%s cannot be fenced yet: fewer than %d instances would be in sync", i.Name, max(1, c.v.HA.MinInSync))
		return false
	case c.v.HA.lists(i.member()) || listed(c.report, i.member()) || c.acking(i, m):
		return false
	}
	want := Order{Kind: OrderSetRole, Instance: i.Name, Role: RoleFenced, InSync: c.v.HA.InSync, MinInSync: c.v.HA.MinInSync}
	if c.differs(m, want) {
		c.orders = append(c.orders, want)
	}
	c.notef(ReasonInstanceFenced, "%s is fenced as requested", i.Name)
	return true
}

// orderOther handles an instance that is not the primary: it orders a clone or a role, or records why it does neither.
func (c *convergence) orderOther(i Instance, r Report) {
	m, marked := r.Marker.Get()
	switch {
	case r.State == StateEmpty:
		c.provision(i, r)
	case r.State == StateCloning:
		c.notef(ReasonProvisioning, "%s is being cloned", i.Name)
	case r.State == StateQuarantined || r.State == StateInitializing || !marked || !m.Initialized:
		c.refuse(i, fmt.Sprintf("%s is %s%s", i.Name, r.State, detail(r.Why)))
	case m.ClusterUID != c.v.HA.ClusterUID:
		c.refuse(i, fmt.Sprintf("%s holds data of another cluster (%s)", i.Name, m.ClusterUID))
	case c.v.HA.Reprovision == i.member():
		c.reclone(i)
	default:
		c.orderReplica(i, r, m)
	}
}

func (c *convergence) refuse(i Instance, why string) {
	c.refused[i.Name] = why
	c.notef(ReasonReplicaRefused, "%s", why)
}

// provision clones an empty instance from an idle donor. Only one clone runs at a time: a donor serves one recipient,
// and the disks of the other instances stay unloaded.
func (c *convergence) provision(i Instance, r Report) {
	donor, ok := c.donor(i)
	if !ok || c.cloneOrdered() {
		c.notef(ReasonProvisioning, "%s is waiting for a clone donor%s", i.Name, detail(r.Why))
		return
	}
	c.orders = append(c.orders, Order{Kind: OrderClone, Instance: i.Name, Donor: donor})
	c.notef(ReasonProvisioning, "cloning %s from %s%s", i.Name, donor, detail(r.Why))
}

// reclone carries out the recorded decision to replace the data of one incarnation.
func (c *convergence) reclone(i Instance) {
	donor, ok := c.donor(i)
	if !ok || c.cloneOrdered() {
		c.notef(ReasonRepairingReplica, "%s is waiting for a clone donor", i.Name)
		return
	}
	c.orders = append(c.orders, Order{
		Kind: OrderClone, Instance: i.Name, Donor: donor, Reprovision: c.v.HA.Reprovision.Incarnation,
	})
	c.notef(ReasonRepairingReplica, "re-cloning %s from %s", i.Name, donor)
}

// cloneOrdered reports whether a clone is running or is ordered by this decision.
func (c *convergence) cloneOrdered() bool {
	under := slices.ContainsFunc(c.v.Instances, func(i Instance) bool {
		r, live := i.live()
		return live && (r.State == StateCloning || r.Donating && !r.BackupLease)
	})
	return under || slices.ContainsFunc(c.orders, func(o Order) bool { return o.Kind == OrderClone })
}

// donor prefers an in-sync replica, to keep load off the primary. A closed primary is idle, so it is used instead of a
// replica, which would have to stop its applier. A donor always has complete data of this cluster (I3).
func (c *convergence) donor(recipient Instance) (string, bool) {
	if c.v.HA.Opened && !recipient.Differs {
		sets, _ := c.report.GTID.Get()
		for _, i := range c.v.Instances {
			// The clone must include everything the primary has purged. After a dump is imported with GTID_PURGED, only the
			// primary has those GTIDs, and replicas would otherwise be cloned from each other forever.
			if i.Name != recipient.Name && i.clonesTo(recipient) && mayDonate(c.v, i) && i.held().Contains(sets.Purged) {
				return i.Name, true
			}
		}
	}
	_, running := c.report.Server.Get()
	return c.primary.Name, running && c.report.State == StateRunning && applied(c.report) && c.primary.clonesTo(recipient)
}

// clonesTo reports whether the recipient can receive a clone of the instance.
func (i Instance) clonesTo(recipient Instance) bool {
	return i.CloneGroup == "" || recipient.CloneGroup == "" || i.CloneGroup == recipient.CloneGroup
}

// maxDonorLag is the highest replication lag that a clone donor may have.
const maxDonorLag = 5 * time.Second

// mayDonate reports whether a replica can be a clone donor. A donor must stop its applier, which a replica in a long
// ALTER cannot do. Without the lag limit, it would be asked repeatedly and killed at its next change of source.
func mayDonate(v View, i Instance) bool {
	r, live := i.live()
	s, running := r.Server.Get()
	if r.tooLoadedToDonate() || i.Differs {
		return false
	}
	return live && running && i.Name != v.HA.Primary && r.keepsRunning() && !s.NeedsClone &&
		slices.Contains(v.HA.InSync, i.member()) && s.ReplicaStatus && (s.ApplierRunning || r.Donating)
}

// orderReplica sends a replica its role. The instance checks for errant transactions itself before it attaches,
// because the server's check covers only the source's own UUID (HA rule A1).
func (c *convergence) orderReplica(i Instance, r Report, m Marker) {
	if i.errant() && c.v.keeps(i) {
		c.refuse(i, i.whyErrant())
		c.noteRequiredErrant(i)
		return
	}
	if c.v.isDiscarded(i) && rewindable(i) {
		c.orders = append(c.orders, Order{Kind: OrderRewind, Instance: i.Name, Discard: i.errantSet()})
		c.notef(ReasonRepairingReplica, "%s; they are unacknowledged and are being removed by a rewind", i.whyErrant())
		return
	}
	want := Order{
		Kind: OrderSetRole, Instance: i.Name, Role: RoleReplica,
		InSync: c.v.HA.InSync, MinInSync: c.v.HA.MinInSync,
		Source: c.source(r, m), Acking: c.acking(i, m),
	}
	if c.pausesDonor(i, m) {
		want.Source, want.Acking = "", false
	}
	if c.differs(m, want) && !c.defersOrder(r, m) {
		c.orders = append(c.orders, want)
	}
	c.noteReplica(i, r)
}

// noteReplica reports why a replica is not in sync.
func (c *convergence) noteReplica(i Instance, r Report) {
	switch {
	case r.Hang.Kind != HangNone && !c.v.HA.lists(i.member()):
		c.notef(ReasonReplicaLost, "%s is hung%s", i.Name, detail(r.Hang.Why))
	case broken(i):
		c.notef(ReasonRepairingReplica, "%s", whyBroken(i))
		c.noteRequiredCopy(i, r)
	case i.errant():
		c.notef(ReasonJoiningReplica, "%s", i.whyErrant())
	case i.fillsWithRelayLogs() && !c.v.HA.lists(i.member()):
		c.notef(ReasonReplicaLost, "%s%s", i.Name, whyDonorPaused)
	case !slices.Contains(c.v.HA.InSync, i.member()):
		c.notef(ReasonJoiningReplica, "%s is %s and not in sync yet%s", i.Name, r.State, detail(r.Why))
	}
}

// noteRequiredCopy tells the user what to do about a broken replica that is still required. It holds one of the few
// copies of the acknowledged writes, and a clone would start by deleting that copy.
func (c *convergence) noteRequiredCopy(i Instance, r Report) {
	if m := i.member(); c.v.HA.lists(m) && !mayRemove(c.v, m) && r.keepsRunning() {
		c.notef(ReasonRepairingReplica, "minInSync requires the copy on %s, so it is not re-cloned: increase spec.replicas by one, "+
			"or lower minInSync until the clone is complete", i.Name)
	}
}

// noteRequiredErrant tells the user how to open a primary that needs a replica whose errant transactions are kept.
func (c *convergence) noteRequiredErrant(i Instance) {
	if !c.v.HA.Opened && c.v.Spec.requiredCopies() >= len(c.v.Instances) {
		c.notef(ReasonReplicaRefused, "minInSync requires %s, whose errant transactions are kept: increase spec.replicas by one, "+
			"or lower minInSync until you have re-cloned it", i.Name)
	}
}

// source returns the instance that a replica replicates from. A replaced primary is demoted at once, even if the new
// primary does not accept replicas yet.
func (c *convergence) source(r Report, m Marker) string {
	if c.primaryAccepts(r) || c.v.orderedToReplicate(m) {
		return c.primary.Name
	}
	return ""
}

// defersOrder reports whether a replica can safely keep its old order until the primary accepts replicas.
func (c *convergence) defersOrder(r Report, m Marker) bool {
	return m.Role == RoleReplica && m.Epoch < c.v.HA.Epoch && !c.primaryAccepts(r)
}

// primaryAccepts reports whether the primary accepts an instance as a replica. A newly elected primary is about to,
// and clients are waiting for its replicas, so they prepare in advance and log in as soon as they can.
func (c *convergence) primaryAccepts(r Report) bool {
	return applied(c.report) || c.wasReplica() && r.State == StateRunning
}

// wasReplica reports whether the primary has just been elected. No commit is waiting on it.
func (c *convergence) wasReplica() bool {
	m, ok := c.report.Marker.Get()
	return ok && !c.v.HA.Opened && m.Role == RoleReplica
}

// acking reports whether the replica should acknowledge commits. An ACK that arrived before the primary waits for the
// replica would release a commit that a member lacks (HA rule A4), so the primary admits it only after that. The
// replica gets its order in advance, because writes block from the moment the primary waits until the replica
// connects. It stops acknowledging when the primary no longer waits for it.
func (c *convergence) acking(i Instance, m Marker) bool {
	already := c.v.orderedToReplicate(m) && m.Acking
	member := slices.Contains(c.members, i.member())
	if !applied(c.report) {
		return already || c.wasReplica() && member
	}
	if member {
		return true
	}
	// A replica that was removed from the list keeps acknowledging until no commit waits for it, so that a planned stop
	// stalls nothing. After it loses its connection, it is admitted only to catch up.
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
	d.Because = dedupeFacts(d.Because)
	for _, reason := range noteOrder() {
		if slices.ContainsFunc(c.notes, func(n note) bool { return n.reason == reason }) {
			d.Reason = reason
			break
		}
	}
	d.Progressing = len(c.orders) > 0 || !slices.Contains(passiveReasons(), d.Reason)
	if d.Reason == ReasonTooFewInSync {
		d.Available = Of(false)
	}
	if d.Reason != ReasonHealthy || len(c.orders) > 0 {
		d.Wait = requeueInterval
	}
	return d
}

// dedupeFacts sorts facts and removes each one that is a prefix of another.
func dedupeFacts(facts []string) []string {
	slices.SortFunc(facts, func(a, b string) int { return strings.Compare(b, a) })
	facts = slices.CompactFunc(facts, func(a, b string) bool { return strings.HasPrefix(a, b) || strings.HasPrefix(b, a) })
	slices.Reverse(facts)
	return facts
}

// passiveReasons returns the reasons for which the operator takes no action.
func passiveReasons() []Reason {
	return []Reason{
		ReasonHealthy, ReasonReplicaRefused, ReasonReplicaLost, ReasonTooFewInSync, ReasonSwitchoverGivenUp, ReasonFenceRefused, ReasonInstanceFenced,
	}
}
