// SPDX-License-Identifier: Apache-2.0

package planner

import "time"

// RestCause is the event that started the cooldown ending at HA.RestUntil. It determines what is postponed. Every
// cooldown postpones the automatic switchover of a primary that can keep running: one on a cordoned node, or one that
// is marked for fencing. An empty cause, left by an older operator or CRD, stands for all causes.
type RestCause string

// The causes. They are stored because the remaining time cannot identify them: the end of every cooldown would
// postpone elections, and a cooldown after a hang would postpone the switchover from a terminating pod.
const (
	// causeElection: an election chose no primary. Postpones the next election and all automatic switchovers.
	causeElection RestCause = "Election"
	// causeHang: an election began because of a hang that may recur. The next such hang gets a longer timeout.
	causeHang RestCause = "Hang"
	// causeIsolation: the replicas could not reach a primary. It lasts until a primary opens, and meanwhile none is
	// replaced for its backlog. If RestUntil is set, the replicas have until then to connect to the new primary.
	causeIsolation RestCause = "Isolation"
	// causeSwitchover: a switchover was aborted, and the primary can keep running.
	causeSwitchover RestCause = "Switchover"
	// causeShutdown: a switchover from a terminating primary was aborted. Postpones the next attempt too, because a pod
	// whose kubelet is unreachable never terminates.
	causeShutdown RestCause = "Shutdown"
)

const (
	// hangCooldown is how long the new primary has a longer hang timeout after a hang that may recur.
	hangCooldown = time.Minute
	// electionCooldown keeps a failed election from being repeated at once.
	electionCooldown = 5 * time.Second
	// switchoverCooldown keeps an aborted switchover from being retried at once.
	switchoverCooldown = time.Minute
	// If a statement keeps the primary from closing, the cooldown doubles from shortSwitchoverCooldown up to
	// longSwitchoverCooldown. The statement may take seconds or hours, and each attempt blocks writes for the whole
	// switchover timeout.
	shortSwitchoverCooldown, longSwitchoverCooldown = 30 * time.Second, 15 * time.Minute
	maxDoublings                                    = 5
)

const whyCooldown = "the cooldown after a previous primary change has not ended"

func (c RestCause) mayBe(cause RestCause) bool { return c == cause || c == "" }

// inCooldown reports whether a cooldown is still running. One that ends further ahead than its full length was stored
// by a clock that is ahead and is ignored. Otherwise a new leader could not move the primary off a drained node until
// then.
func (v View) inCooldown(until time.Time, limit time.Duration) bool {
	left := until.Sub(v.Now)
	return left > 0 && left <= limit
}

// inCooldownAfter reports whether a cooldown with this cause is still running.
func (v View) inCooldownAfter(cause RestCause, limit time.Duration) bool {
	return v.HA.RestCause.mayBe(cause) && v.inCooldown(v.HA.RestUntil, limit)
}

// inElectionCooldown reports whether an election has just failed.
func (v View) inElectionCooldown() bool { return v.inCooldownAfter(causeElection, electionCooldown) }

// inSwitchoverCooldown reports whether an automatic switchover is postponed. The switchover from a terminating primary
// can escalate to an election. If it restarted as soon as that election failed, the primary would never be open.
func (v View) inSwitchoverCooldown(p Instance, r Report) bool {
	if terminating(p, r) {
		return v.inCooldownAfter(causeShutdown, switchoverCooldown) || v.inElectionCooldown()
	}
	return v.inCooldown(v.HA.RestUntil, longSwitchoverCooldown)
}

// startCooldownAfterAbort sets the cooldown for a switchover that is aborted now.
func startCooldownAfterAbort(v View, ha *HA) {
	if v.Now.After(ha.RestUntil.Add(longSwitchoverCooldown)) {
		ha.Aborts = 0
	}
	length, cause := switchoverCooldown, causeSwitchover
	switch p, r, _ := v.primary(); {
	case terminating(p, r):
		cause = causeShutdown
	case (p.evacuationWanted() || p.Outdated) && !drained(r) && !commitsWait(r) && targetLost(v) == "": // other causes are transient
		length = min(shortSwitchoverCooldown<<min(ha.Aborts, maxDoublings), longSwitchoverCooldown)
		ha.Aborts++
	case v.inCooldownAfter(causeHang, hangCooldown): // the cause of the earlier hang may also have caused this failure
		length, cause = hangCooldown, causeHang
	}
	ha.RestUntil, ha.RestCause = v.Now.Add(length), cause
}
