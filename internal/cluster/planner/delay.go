// SPDX-License-Identifier: Apache-2.0

package planner

import (
	"slices"
	"time"
)

// delay is why a switchover to a replica could not finish within its timeout. Closing the primary would then only block
// clients.
type delay int

// The delays, in the order in which they are reported.
const (
	delayRunningStatement delay = iota
	delayBlocked
	delayEndedStatement
	delayBacklog
	noDelay
)

// delayOf returns what a switchover to a replica would wait for too long.
func (v View) delayOf(primary Report, i Instance) delay {
	behind := i.farBehind(v.switchoverLimit()) || v.updateAwaits(primary, i)
	r, _ := i.Report.Get()
	sets, _ := r.GTID.Get()
	switch w := primary.LongWrite; {
	case v.awaitsStatement(primary):
		return delayRunningStatement
	case behind && i.blocked():
		return delayBlocked
	case v.isTooLong(w.Ended) && !sets.Executed.Contains(w.Executed):
		// The replica's own estimate knows only how long it has worked on the statement so far.
		return delayEndedStatement
	case behind:
		return delayBacklog
	}
	return noDelay
}

// AwaitsBacklog reports whether only the replicas' backlog keeps the primary from being moved, so that it helps to slow
// the writers. An ended statement counts, because a replica that falls ever further behind never reaches the latest.
func AwaitsBacklog(v View) bool {
	if !v.lacksSwitchoverTarget() {
		return false
	}
	_, r, _ := v.primary()
	replicas, _ := eligibleReplicas(v, r)
	return slices.ContainsFunc(replicas, func(i Instance) bool {
		d := v.delayOf(r, i)
		return i.Withheld == "" && (d == delayBacklog || d == delayEndedStatement)
	})
}

// awaitsStatement reports whether a statement on the primary would outlast any switchover. Commits that wait have rules
// of their own.
func (v View) awaitsStatement(primary Report) bool {
	return v.isTooLong(primary.LongWrite.Running) && !v.endsStatements(primary) && !commitsWait(primary)
}

// updateAwaits reports whether a rolling update waits for a replica to come closer still. Commits are delayed
// meanwhile, so its backlog shrinks. A switchover when it just fits the timeout would often be aborted.
func (v View) updateAwaits(primary Report, i Instance) bool {
	p, _, _ := v.primary()
	_, asked := v.promotionRequest()
	return p.Outdated && !asked && !terminating(p, primary) && i.catchUp() > max(v.switchoverLimit()/2, time.Second)
}

// isTooLong reports whether a statement leaves too little of the switchover timeout. The primary must finish it, and a
// replica then needs about as long as the primary did.
func (v View) isTooLong(statement time.Duration) bool { return 2*statement > v.switchoverLimit() }

// endsStatements reports whether a switchover that times out becomes an election, which ends the primary's statements.
func (v View) endsStatements(primary Report) bool {
	p, _, _ := v.primary()
	req, asked := v.promotionRequest()
	return terminating(p, primary) || asked && req.Force
}

// refusal returns the answer to a request for that target.
func (d delay) refusal(primary, target string) string {
	switch d { //nolint:exhaustive // the rest is a backlog
	case delayRunningStatement:
		return primary + " is running a long statement that writes or locks tables, which clients would have to wait for; " +
			"let it finish, or find it with kubectl mysql sessions and end it"
	case delayBlocked:
		return target + " cannot apply its backlog, because a session there holds a lock; find it with kubectl mysql sessions, and end it"
	case delayEndedStatement:
		return target + " has yet to apply a long statement, which clients would have to wait for; let it catch up, or raise spec.switchover.timeout"
	}
	return target + " has a large apply backlog, which clients would have to wait for; let it catch up, or raise spec.switchover.timeout"
}

// whyNoTarget returns why none of the eligible replicas is a target.
func (v View) whyNoTarget(primary Report) string {
	first := delayBacklog
	replicas, _ := eligibleReplicas(v, primary)
	if !slices.ContainsFunc(replicas, func(i Instance) bool { return v.whyWithheld(i) == "" }) {
		if at := slices.IndexFunc(replicas, func(i Instance) bool { return !i.Differs }); at >= 0 {
			return replicas[at].Withheld
		}
		return "the data of the replicas differs from the primary's; see the condition ReplicasVerified"
	}
	replicas = slices.DeleteFunc(replicas, func(i Instance) bool { return v.whyWithheld(i) != "" })
	for _, i := range replicas {
		first = min(first, v.delayOf(primary, i))
	}
	return [...]string{
		delayRunningStatement: "it is running a long statement that writes or locks tables",
		delayBlocked:          "a session on a replica holds a lock that its applier needs",
		delayEndedStatement:   "the replicas have yet to apply a long statement",
		delayBacklog:          "the replicas have a large apply backlog",
	}[first]
}
