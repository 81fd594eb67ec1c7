// SPDX-License-Identifier: Apache-2.0

package planner

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

const (
	// startPatience is how long a primary may take to start while others run that could take over at once.
	startPatience = 10 * time.Second
	// waitForPrimary is how long a primary is waited for when a new one could not open: too few others are there, and it
	// would only be closed instead of down. A pod is started again elsewhere in less.
	waitForPrimary = time.Minute
)

// whyNotIntact says why an instance is not intact, and what it lacks for that. What one was made to skip it never gets by catching up.
func whyNotIntact(i Instance, lacks string) string {
	if m, _ := i.marker(); m.Hollow {
		return i.Name + " was made to skip changes, and lacks them until it is cloned anew"
	}
	return i.Name + " was killed with its node or pod, or its relay log was cut or damaged, and " + lacks
}

// verdict is what is known of the primary of record.
type verdict struct {
	// dead: it does not serve, and will not sooner than another could.
	dead bool
	// hopeless: it will not serve again as it is, however long one waits.
	hopeless bool
	// downFor is how long it has not served.
	downFor time.Duration
	why     string
}

// judge tells whether the primary is dead. Its own manager is believed at once. Silence is one witness, and the
// receivers of the replicas are the other: a broken link between it and the operator alone changes nothing.
func judge(v View) verdict {
	i, _ := v.instance(v.HA.Primary)
	r, live := i.live()
	if !live {
		return judgeSilent(v, i)
	}
	if why := dataLost(v, i, r); why != "" {
		return verdict{dead: true, hopeless: true, why: why}
	}
	if !v.HA.Opened && broken(i) {
		// Every member of the set holds what was acknowledged, so one that can apply it takes over (ha-rules M6).
		return verdict{dead: true, why: whyBroken(i)}
	}
	if r.Hang.Kind != HangNone {
		return verdict{
			dead: r.Hang.For >= v.hangPatience(r.Hang.Kind), downFor: r.Hang.For,
			why: fmt.Sprintf("%s hangs%s", i.Name, because(r.Hang.Why)),
		}
	}
	return verdict{
		// One that is being stopped will not be back within any delay.
		dead: down(v, r) && (r.DownFor >= v.Spec.FailoverDelay || goes(i, r)), downFor: r.DownFor,
		why: fmt.Sprintf("%s is %s%s", i.Name, r.State, because(r.Why)),
	}
}

// dataLost says why the primary can never come back as what it was; empty when it may.
func dataLost(v View, i Instance, r Report) string {
	of, _ := v.HA.primaryMember()
	m, marked := r.Marker.Get()
	switch {
	case r.State == StateEmpty || r.State == StateCloning:
		return i.Name + " has lost its data"
	case marked && m.Incarnation != of.Incarnation:
		return i.Name + " holds other data than the primary of record did"
	case r.State == StateQuarantined || v.givesUp(r):
		return fmt.Sprintf("%s cannot be used%s", i.Name, because(r.Why))
	case mayLack(v, i, r):
		return whyNotIntact(i, "may lack acknowledged writes")
	}
	return cmp.Or(restored(v, i), lacksItsOwn(v, i))
}

// mayLack tells that a primary may lack what was acknowledged. Once its role took effect all it has is in its own binlog, and it stays intact. One that does not know
// that it has all never opens, though others know it.
func mayLack(v View, i Instance, r Report) bool {
	return !r.Intact && len(v.HA.InSync) > 1 && (!hasAll(v, i) || v.HA.Opened && v.told(r))
}

// lacksItsOwn says that a primary which is not open lacks transactions that it has numbered itself, and a replica has. It syncs each to its disk before it
// sends it, so that its volume was restored from an older copy, and the watermark may be older still: a day of acknowledged writes was given up, and cloned
// over. What was given up before does not count, nor does what a person accepted to lose.
func lacksItsOwn(v View, primary Instance) string {
	r, _ := primary.live()
	if s, _ := r.Server.Get(); s.Open || primary.incarnation() == "" {
		return ""
	}
	for _, i := range v.Instances {
		said, _ := i.live()
		// Its server_uuids begin with its incarnation (F6).
		own := i.errantSet().WithUUIDPrefix(primary.incarnation()).Subtract(v.HA.Discarded)
		if follows(said, primary.Name) && !own.IsEmpty() && !v.HA.Keeps(i.member()) {
			return fmt.Sprintf("%s lacks transactions of its own, which %s has: its volume was restored from an older copy", primary.Name, i.Name)
		}
	}
	return ""
}

// givesUp tells that a primary says of itself that it cannot lead. An election may have fenced it before it was told to, and an
// instance tells of an order as soon as it is stored: for a moment it seems to be both.
func (v View) givesUp(r Report) bool {
	m, _ := r.Marker.Get()
	return r.State == StateFenced && m.Role == RolePrimary && !v.chosen() && !v.electionRests()
}

// chosen tells that the primary was chosen a moment ago, and has time to begin.
func (v View) chosen() bool { return v.HA.Step == stepPromote && !v.Now.After(v.HA.StepDeadline) }

// hasAll tells that an instance which may lack something lacks nothing: it has what another member has, who is whole.
func hasAll(v View, i Instance) bool {
	return slices.ContainsFunc(v.HA.InSync, func(m Member) bool {
		o, _ := v.instance(m.Name)
		r, live := o.live()
		return live && o.Name != i.Name && o.member() == m && r.Intact && knowsItsSets(r) && i.held().Contains(o.held())
	})
}

// restored says that an instance lacks what the open primary had executed: its volume was restored from an older copy,
// or its disk lost what it had promised to keep. Empty when that cannot be told: what a running instance said before it heard
// of the stored state may be older than the watermark in it.
func restored(v View, i Instance) string {
	r, _ := i.Report.Get()
	if r.State == StateRunning && !v.heardOf(r) {
		return ""
	}
	if !knowsItsSets(r) || i.held().Contains(v.HA.Watermark.Subtract(v.HA.Discarded)) {
		return ""
	}
	return i.Name + " lacks transactions that were acknowledged: its volume was restored from an older copy"
}

// down tells that a primary which answers does not serve. One that was just chosen and has not been told is not down
// but waits for its order, and one that starts is given time.
func down(v View, r Report) bool {
	m, _ := r.Marker.Get()
	told := m.Epoch == v.HA.Epoch && m.Role == RolePrimary
	switch r.State {
	case StateRunning, StateInitializing, StateEmpty, StateCloning:
		return false
	case StateStarting:
		return r.DownFor > startPatience && !v.chosen() // one that was down for long may begin only now
	case StateOffline, StateFenced:
		return v.HA.Opened || told
	case StateDown, StateStopping, StateQuarantined:
	}
	return true
}

// hangLimit is how long a hang of a kind must last until another instance does better. A disk that is slow for a moment
// is common, and mysqld itself gives a semaphore ten minutes. A full one is full until somebody makes room: mysqld looks for that once a minute.
func hangLimit(kind HangKind) time.Duration {
	switch kind {
	case HangProbe, HangCommit, HangFull:
		return FailureThreshold
	case HangDisk:
		return 10 * time.Second
	case HangEngine:
		return 30 * time.Second
	case HangNone:
	}
	return 0
}

// hangPatience is how long a primary may hang. Where one was replaced for commits that hung, and they hang again on the next, it may be the way from
// a replica that loses acknowledgements: the role went from one to the next for as long as a node lost a third of its packets. And where a volume was full
// the others have the same data, and may be full in a moment.
func (v View) hangPatience(kind HangKind) time.Duration {
	if kind.mayRecur() && v.restsAfter(causeHang, restAfterHang) {
		return 5 * hangLimit(kind)
	}
	return hangLimit(kind)
}

// maySpeak tells that the silence of an instance is no witness against it yet. A pod that is gone is one at once, and stays one when another has taken
// its place: that was waited for anew, and writes with it (ADR 0036).
func (i Instance) maySpeak(patience time.Duration) bool {
	return i.Pod && !i.Recreated && i.Silence <= patience
}

// judgeSilent asks the second witness.
func judgeSilent(v View, i Instance) verdict {
	name := v.HA.Primary
	out := verdict{downFor: i.Silence, hopeless: !i.PVC, why: name + " is silent, and no replica receives from it"}
	if !i.PVC {
		out.why = name + " has no volume any more"
	}
	if i.maySpeak(v.Spec.silence()) {
		return out
	}
	receiver, lost := witnesses(v)
	if why := blocked(v); receiver != "" && why != "" {
		out.dead, out.why = true, fmt.Sprintf("%s is silent, and can acknowledge nothing: %s", name, why)
		return out
	}
	if receiver != "" {
		return verdict{why: fmt.Sprintf("%s is silent, but %s still receives from it", name, receiver)}
	}
	out.dead = lost || out.hopeless
	return out
}

// witnesses asks the replicas: receiver is one that still receives from the primary, lost tells that a member of the set
// does not.
func witnesses(v View) (receiver string, lost bool) {
	for _, i := range v.Instances {
		r, live := i.live()
		s, running := r.Server.Get()
		if i.Name == v.HA.Primary || !live || !running {
			continue
		}
		if s.ReceiverConnected && follows(r, v.HA.Primary) {
			return i.Name, lost
		}
		lost = lost || slices.Contains(v.HA.InSync, i.member())
	}
	return "", lost
}

// blocked says for whom each write waits in vain, as long as the primary does not hear the operator; empty when that is not so. It is a member that runs
// and has not heard the primary for long, or one that was left out: the primary may have been told nothing of that, or not to wait for fewer yet. One
// broken link between two nodes stopped a cluster for as long as it lasted.
func blocked(v View) string {
	p, _ := v.instance(v.HA.Primary)
	last, _ := p.Report.Get()
	stored, _ := last.Marker.Get()
	if stored.Role == RolePrimary && stored.WaitFor > len(stored.Members)-1 {
		return "it waits for one that was left out"
	}
	for _, m := range slices.Concat(v.HA.InSync, v.HA.Joining, stored.Members) {
		i, _ := v.instance(m.Name)
		r, live := i.live()
		s, running := r.Server.Get()
		if live && running && i.member() == m && follows(r, v.HA.Primary) && s.ReceiverDown > v.Spec.silence() {
			return "it is not heard by " + m.Name
		}
	}
	return ""
}

func follows(r Report, source string) bool {
	m, ok := r.Marker.Get()
	return ok && m.Role == RoleReplica && m.Source == source
}
