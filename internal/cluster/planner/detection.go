// SPDX-License-Identifier: Apache-2.0

package planner

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

const (
	// startTimeout is how long a primary may take to start while running replicas could take over at once.
	startTimeout = 10 * time.Second
	// waitForPrimary is how long to wait for a primary when too few instances are available for a new one to open. A pod
	// restarts on another node in less time.
	waitForPrimary = time.Minute
)

// whyNotIntact returns why an instance is not intact; lacks describes the consequence. Skipped transactions get a
// different message, because catching up never restores them.
func whyNotIntact(i Instance, lacks string) string {
	if m, _ := i.marker(); m.SkippedTransactions {
		return i.Name + " has skipped transactions and lacks their changes until it is re-cloned"
	}
	return i.Name + " had an unclean node or pod shutdown, or has a truncated or damaged relay log, and " + lacks
}

// assessment is the result of failure detection for the primary of record.
type assessment struct {
	// dead is true if the primary is not serving and will not serve sooner than a replacement could.
	dead bool
	// permanent is true if the primary cannot recover, however long the planner waits.
	permanent bool
	// downFor is how long it has not served.
	downFor time.Duration
	why     string
}

// assessPrimary determines whether the primary has failed. A report from its own manager is trusted at once. Missed
// heartbeats are one witness and the replicas' receivers are the other, so a broken link between the primary and the
// operator alone changes nothing.
func assessPrimary(v View) assessment {
	i, _ := v.instance(v.HA.Primary)
	r, live := i.live()
	if !live {
		return assessUnreachable(v, i)
	}
	if why := dataLost(v, i, r); why != "" {
		return assessment{dead: true, permanent: true, why: why}
	}
	if !v.HA.Opened && broken(i) {
		// Every member holds the acknowledged writes, so one that can apply them takes over (HA rule M6).
		return assessment{dead: true, why: whyBroken(i)}
	}
	if r.Hang.Kind != HangNone {
		return assessment{
			dead: r.Hang.For >= v.hangTimeout(r.Hang.Kind), downFor: r.Hang.For,
			why: fmt.Sprintf("%s is hung%s", i.Name, detail(r.Hang.Why)),
		}
	}
	return assessment{
		// A terminating primary will not return within any delay.
		dead: notServing(v, r) && (r.DownFor >= v.Spec.FailoverDelay || terminating(i, r)), downFor: r.DownFor,
		why: fmt.Sprintf("%s is %s%s", i.Name, r.State, detail(r.Why)),
	}
}

// dataLost returns why the primary can never return with its data, or "" if it may.
func dataLost(v View, i Instance, r Report) string {
	of, _ := v.HA.primaryMember()
	m, marked := r.Marker.Get()
	switch {
	case r.State == StateEmpty || r.State == StateCloning:
		return i.Name + " has lost its data"
	case marked && m.Incarnation != of.Incarnation:
		return i.Name + " holds different data than when it became the primary"
	case r.State == StateQuarantined || v.fencedItself(r):
		return fmt.Sprintf("%s cannot be used%s", i.Name, detail(r.Why))
	case mayLack(v, i, r):
		return whyNotIntact(i, "may lack acknowledged writes")
	}
	return cmp.Or(whyRestored(v, i), whyLacksOwnGTIDs(v, i))
}

// mayLack reports whether a primary may lack acknowledged writes. Once its role is applied, everything it has is in
// its own binlog and it stays intact. An instance that does not know that it is intact never opens, even if another
// member proves it.
func mayLack(v View, i Instance, r Report) bool {
	return !r.Intact && len(v.HA.InSync) > 1 && (!coveredByIntactMember(v, i) || v.HA.Opened && v.primaryUpToDate(r))
}

// whyLacksOwnGTIDs detects a closed primary that lacks transactions which it originated and a replica has. A primary
// syncs each transaction before it sends it, so its volume must have been restored from an older copy. The watermark
// may be older still, so without this check the replicas' acknowledged writes would be discarded as errant.
// Transactions that are already discarded, or whose loss the user accepted, do not count.
func whyLacksOwnGTIDs(v View, primary Instance) string {
	r, _ := primary.live()
	if s, _ := r.Server.Get(); s.Open || primary.incarnation() == "" {
		return ""
	}
	for _, i := range v.Instances {
		report, _ := i.live()
		// The server_uuids of an instance begin with its incarnation (HA rule F6).
		own := i.errantSet().WithUUIDPrefix(primary.incarnation()).Subtract(v.HA.Discarded)
		if replicatesFrom(report, primary.Name) && !own.IsEmpty() && !v.HA.Keeps(i.member()) {
			return fmt.Sprintf("%s lacks transactions that it originated and %s has: its volume was restored from an older copy", primary.Name, i.Name)
		}
	}
	return ""
}

// fencedItself reports whether the primary has stopped itself because it cannot serve. An instance reports an order as
// soon as it is stored, so one that an election fenced and then reinstated briefly looks the same and is excluded.
func (v View) fencedItself(r Report) bool {
	m, _ := r.Marker.Get()
	return r.State == StateFenced && m.Role == RolePrimary && !v.justPromoted() && !v.inElectionCooldown()
}

// justPromoted reports whether the primary was just chosen and still has time to start.
func (v View) justPromoted() bool { return v.HA.Step == stepPromote && !v.Now.After(v.HA.StepDeadline) }

// coveredByIntactMember reports whether an instance has every transaction of an intact member, and so lacks nothing.
func coveredByIntactMember(v View, i Instance) bool {
	return slices.ContainsFunc(v.HA.InSync, func(m Member) bool {
		o, _ := v.instance(m.Name)
		r, live := o.live()
		return live && o.Name != i.Name && o.member() == m && r.Intact && hasGTIDSets(r) && i.held().Contains(o.held())
	})
}

// whyRestored detects an instance that lacks part of the watermark: its volume was restored from an older copy, or its
// disk lost synced writes. It returns "" if that cannot be determined: the report of a running instance that has not
// applied the stored state may be older than the watermark.
func whyRestored(v View, i Instance) string {
	r, _ := i.Report.Get()
	if r.State == StateRunning && !v.reportIsCurrent(r) {
		return ""
	}
	if !hasGTIDSets(r) || i.held().Contains(v.HA.Watermark.Subtract(v.HA.Discarded)) {
		return ""
	}
	return i.Name + " lacks acknowledged transactions: its volume was restored from an older copy"
}

// notServing reports whether a reachable primary is down. A newly chosen primary that is waiting for its order is not,
// and one that is starting gets startTimeout.
func notServing(v View, r Report) bool {
	m, _ := r.Marker.Get()
	ordered := m.Epoch == v.HA.Epoch && m.Role == RolePrimary
	switch r.State {
	case StateRunning, StateInitializing, StateEmpty, StateCloning:
		return false
	case StateStarting:
		return r.DownFor > startTimeout && !v.justPromoted() // a newly chosen primary may have been down for long
	case StateOffline, StateFenced:
		return v.HA.Opened || ordered
	case StateDown, StateStopping, StateQuarantined:
	}
	return true
}

// hangLimit returns how long a hang must last before a failover is the better choice. Brief disk stalls are common,
// and mysqld itself allows a semaphore wait of ten minutes. A full disk stays full until space is freed, and mysqld
// checks for that only once a minute.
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

// hangTimeout returns how long the primary may hang. It is longer after a primary was replaced for a hang that may
// recur. Commits may hang because a replica's network drops acknowledgements, and the role would then move from
// instance to instance for as long as that lasts. If one volume is full, the others hold the same data and may be full
// shortly.
func (v View) hangTimeout(kind HangKind) time.Duration {
	if kind.mayRecur() && v.inCooldownAfter(causeHang, hangCooldown) {
		return 5 * hangLimit(kind)
	}
	return hangLimit(kind)
}

// withinSilenceTimeout reports whether an instance's missed heartbeats do not count as a witness yet. A missing pod
// counts at once, and still counts after it is recreated. Otherwise the timeout would restart for the new pod, and
// writes would wait that much longer (ADR 0036).
func (i Instance) withinSilenceTimeout(timeout time.Duration) bool {
	return i.Pod && !i.Recreated && i.Silence <= timeout
}

// assessUnreachable consults the second witness for an unreachable primary.
func assessUnreachable(v View, i Instance) assessment {
	name := v.HA.Primary
	out := assessment{downFor: i.Silence, permanent: !i.PVC, why: name + " is unreachable, and no replica is connected to it"}
	if !i.PVC {
		out.why = name + " no longer has a volume"
	}
	if i.withinSilenceTimeout(v.Spec.silenceTimeout()) {
		return out
	}
	receiver, lost := witnesses(v)
	if why := whyCommitsBlocked(v); receiver != "" && why != "" {
		out.dead, out.why = true, fmt.Sprintf("%s is unreachable and cannot acknowledge writes: %s", name, why)
		return out
	}
	if receiver != "" {
		return assessment{why: fmt.Sprintf("%s is unreachable, but %s still replicates from it", name, receiver)}
	}
	out.dead = lost || out.permanent
	return out
}

// witnesses returns a replica that still receives from the primary, and whether a member of the set does not.
func witnesses(v View) (receiver string, lost bool) {
	for _, i := range v.Instances {
		r, live := i.live()
		s, running := r.Server.Get()
		if i.Name == v.HA.Primary || !live || !running {
			continue
		}
		if s.ReceiverConnected && replicatesFrom(r, v.HA.Primary) {
			return i.Name, lost
		}
		lost = lost || slices.Contains(v.HA.InSync, i.member())
	}
	return "", lost
}

// whyCommitsBlocked returns why every commit on an unreachable primary is blocked, or "" if that is not certain.
// Either a running member has been disconnected from it for too long, or a member was removed and the primary has not
// been ordered to lower its count. Without this check, one broken link between two nodes would block writes for as
// long as it lasts.
func whyCommitsBlocked(v View) string {
	p, _ := v.instance(v.HA.Primary)
	last, _ := p.Report.Get()
	stored, _ := last.Marker.Get()
	if stored.Role == RolePrimary && stored.WaitFor > len(stored.Members)-1 {
		return "it still waits for a replica that was removed from the in-sync set"
	}
	for _, m := range slices.Concat(v.HA.InSync, v.HA.Joining, stored.Members) {
		i, _ := v.instance(m.Name)
		r, live := i.live()
		s, running := r.Server.Get()
		if live && running && i.member() == m && replicatesFrom(r, v.HA.Primary) && s.ReceiverDown > v.Spec.silenceTimeout() {
			return "it has no replication connection from " + m.Name
		}
	}
	return ""
}

func replicatesFrom(r Report, source string) bool {
	m, ok := r.Marker.Get()
	return ok && m.Role == RoleReplica && m.Source == source
}
