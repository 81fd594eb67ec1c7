// SPDX-License-Identifier: Apache-2.0

package planner

import (
	"fmt"
	"slices"
	"time"
)

// attachTimeout is how long the replicas have to connect to a new primary that is overdue.
const attachTimeout = 10 * time.Second

// assessIsolated detects a running primary to which so few members are connected that it cannot acknowledge commits.
// They cannot be removed from the set, and a partition between two nodes can last for hours. The other members
// continue without the primary if there are enough of them.
func assessIsolated(v View) assessment {
	if !v.HA.Opened && (!v.suspectsIsolation() || v.inCooldown(v.HA.RestUntil, attachTimeout)) {
		return assessment{}
	}
	return assessConnections(v)
}

// suspectIsolation starts attachTimeout for a new primary that is overdue although it has applied its backlog. The
// replicas cannot attach before that, so the time for which they have been disconnected proves nothing.
func suspectIsolation(v View) (Decision, bool) {
	if _, r, _ := v.primary(); !v.promotionOverdue() || !v.primaryUpToDate(r) || v.suspectsIsolation() || !assessConnections(v).dead {
		return Decision{}, false
	}
	ha := v.HA.Clone()
	ha.RestUntil, ha.RestCause = v.Now.Add(attachTimeout), causeIsolation
	return Decision{
		Reason: ReasonPromoting, Because: []string{"waiting for the replicas to connect to " + ha.Primary},
		Persist: &ha, Available: Of(false), Progressing: true,
	}, true
}

func (v View) suspectsIsolation() bool {
	return v.HA.RestCause == causeIsolation && !v.HA.RestUntil.IsZero()
}

func assessConnections(v View) assessment {
	p, r, live := v.primary()
	if !live || !r.reachable() {
		return assessment{}
	}
	left, disconnected := len(v.HA.InSync), []Member(nil)
	for _, m := range v.HA.InSync {
		if _, sure := memberLost(v, r, m); m.Name == p.Name || !sure {
			continue
		}
		left--
		if disconnectedTooLong(v, r, m) {
			disconnected = append(disconnected, m)
		}
	}
	if left >= min(v.HA.MinInSync, v.Spec.requiredCopies()) || len(disconnected) == 0 { // a lowered minInSync takes effect next
		return assessment{}
	}
	all, running, _ := electable(v)
	return assessment{
		dead: opensSoon(v, all, running),
		why:  fmt.Sprintf("%s is running but cannot acknowledge writes: it has no replication connection from %s", p.Name, memberNames(disconnected)),
	}
}

// disconnectedTooLong reports whether a running member has been disconnected from a running primary for too long.
func disconnectedTooLong(v View, primary Report, m Member) bool {
	i, _ := v.instance(m.Name)
	r, _ := i.live()
	s, running := r.Server.Get()
	return running && couldConnect(primary, s) && s.ReceiverDown >= v.Spec.FailoverDelay
}

// mayReplaceIsolated reports whether a disconnected member must stay in the in-sync set for an election that a cooldown
// or failover.delay postpones. Its removal would release no commit, because too few others are connected. If it has
// received the most, it could then neither be elected nor replicate from the winner.
func (v View) mayReplaceIsolated(primary Report, m Member) bool {
	if !slices.Contains(v.HA.InSync, m) || !v.isDisconnected(m) || unelectable(v, m) != "" {
		return false
	}
	copies := 0
	for _, o := range v.HA.InSync {
		if _, lost := memberLost(v, primary, o); o.Name == v.HA.Primary || !lost && !v.isDisconnected(o) {
			copies++
		}
	}
	return copies < v.HA.MinInSync
}

func (v View) isDisconnected(m Member) bool {
	i, _ := v.instance(m.Name)
	r, _ := i.live()
	s, _ := r.Server.Get()
	return s.ReceiverDown > 0
}

// isStranded reports whether an instance stays behind for as long as a running primary is kept that a candidate cannot
// reach: it is a paused donor, or has been disconnected for waitForPrimary. Waiting for it to come close would block
// writes until the network heals.
func (v View) isStranded(candidate, i Instance) bool {
	_, primary, _ := v.primary()
	r, _ := i.live()
	s, _ := r.Server.Get()
	return primary.State == StateRunning && v.isDisconnected(candidate.member()) &&
		(i.fillsWithRelayLogs() || s.ReceiverDown >= waitForPrimary)
}
