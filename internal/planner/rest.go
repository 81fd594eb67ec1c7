// SPDX-License-Identifier: Apache-2.0

package planner

import "time"

// RestCause is what happened before a rest (HA.RestUntil), and decides what it holds up. Every rest holds up the relief of a primary
// that can stay: one on a cordoned node, or one that is to be fenced. Where the cause is empty, since an older operator or an older definition of the
// resource did not keep it, it may have been any.
type RestCause string

// The causes. When they were guessed from the time that was left, the end of every rest held up elections, and a primary whose pod was deleted after
// another had hung was not relieved.
const (
	// causeElection: one came to nothing. The next one waits, and so does every relief.
	causeElection RestCause = "Election"
	// causeHang: an election began for a hang that may recur. The next such hang may last longer.
	causeHang RestCause = "Hang"
	// causeSwitchover: one was given up while the primary could stay.
	causeSwitchover RestCause = "Switchover"
	// causeShutdown: a switchover was given up although the primary's pod is to end. The next one waits too: a pod whose kubelet is not heard is never ended.
	causeShutdown RestCause = "Shutdown"
)

const (
	// restAfterHang is how long the next primary is given more time after one was replaced for a hang that may recur.
	restAfterHang = time.Minute
	// restAfterElection keeps an election that came to nothing from being repeated at once.
	restAfterElection = 5 * time.Second
	// restAfterSwitchover keeps a planned change that was given up from being tried again at once.
	restAfterSwitchover = time.Minute
	// restAfterWish does so where nothing ends the primary yet: its node is cordoned, or it is to be fenced. What kept it from closing may be a statement
	// that takes hours, and each attempt keeps everybody from writing for as long as clients may be kept out.
	restAfterWish = 15 * time.Minute
)

func (c RestCause) mayBe(cause RestCause) bool { return c == cause || c == "" }

// rests tells that a time of rest is not over. One that lies further ahead than such a time is long was stored by a clock that is ahead,
// and would keep a new leader from moving the primary off a node that is drained for as long.
func (v View) rests(until time.Time, most time.Duration) bool {
	left := until.Sub(v.Now)
	return left > 0 && left <= most
}

// restsAfter tells that a rest with this cause is not over.
func (v View) restsAfter(cause RestCause, most time.Duration) bool {
	return v.HA.RestCause.mayBe(cause) && v.rests(v.HA.RestUntil, most)
}

// electionRests tells that an election came to nothing a moment ago.
func (v View) electionRests() bool { return v.restsAfter(causeElection, restAfterElection) }

// reliefRests tells that a primary which is to go stays for now. The relief of one whose pod is to end may become an election: were it begun again as soon as that
// came to nothing, the primary would never be open.
func (v View) reliefRests(p Instance, r Report) bool {
	if goes(p, r) {
		return v.restsAfter(causeShutdown, restAfterSwitchover) || v.electionRests()
	}
	return v.rests(v.HA.RestUntil, restAfterWish)
}

// switchoverRest returns the rest that follows a switchover which is given up now.
func switchoverRest(v View) (time.Time, RestCause) {
	switch p, r, _ := v.primary(); {
	case goes(p, r):
		return v.Now.Add(restAfterSwitchover), causeShutdown
	case p.unwanted() && !drained(r) && !commitsWait(r) && targetLost(v) == "": // else it will do soon
		return v.Now.Add(restAfterWish), causeSwitchover
	case v.restsAfter(causeHang, restAfterHang): // what had the primary before hang may be why this failed
		return v.Now.Add(restAfterHang), causeHang
	}
	return v.Now.Add(restAfterSwitchover), causeSwitchover
}
