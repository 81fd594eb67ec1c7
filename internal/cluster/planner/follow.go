// SPDX-License-Identifier: Apache-2.0

package planner

import (
	"errors"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// beginFollowing ends the writes of a site. It comes before an election, whose winner would otherwise open for them.
func beginFollowing(v View) (Decision, bool) {
	if !v.Standby || v.HA.Following {
		return Decision{}, false
	}
	ha := v.HA.Clone()
	ha.Following = true
	return Decision{
		Reason: ReasonFollowingBegan, Because: []string{"this site must not accept writes"},
		Persist: &ha, Available: Of(false), Progressing: true,
	}, true
}

// endFollowing lets a following primary accept writes. The write of the status is the point of no return.
func endFollowing(v View) (Decision, bool) {
	if !v.HA.Following || !hasFinalHistory(v) {
		return Decision{}, false
	}
	ha := v.HA.Clone()
	ha.Following = false
	return Decision{
		Reason: ReasonFollowingEnded, Because: []string{v.HA.Primary + " has applied all transactions of the source"},
		Persist: &ha, Available: Of(false), Progressing: true,
	}, true
}

// hasFinalHistory reports whether every member holds the whole outside history. What an open primary has executed was
// acknowledged; a closed one may have committed more in its crash recovery.
func hasFinalHistory(v View) bool {
	final, ended := v.Final.Get()
	_, r, _ := v.primary()
	s, _ := r.Server.Get()
	sets, _ := r.GTID.Get()
	return ended && v.HA.Opened && v.primaryUpToDate(r) && s.Open && sets.Executed.Contains(final)
}

// finalInterval is short, because nothing accepts writes between the end of the outside history and endFollowing.
const finalInterval = 100 * time.Millisecond

// withFinalWait polls an open primary for the last transactions. A change of its GTID set alone triggers no pass.
func withFinalWait(v View, d Decision) Decision {
	open, _ := d.Available.Get()
	if _, ended := v.Final.Get(); ended && open && v.HA.Following {
		d.Wait = finalInterval
	}
	return d
}

// stillDiscarded removes the transactions that the feed has sent again. They would be exempt from the watermark. Those
// that an instance still reports as errant stay, or they would be recorded again and again.
func stillDiscarded(v View, discarded, executed gtid.Set) gtid.Set {
	if !v.HA.Following {
		return discarded
	}
	for _, i := range v.Instances {
		executed = executed.Subtract(i.errantSet())
	}
	return discarded.Subtract(executed)
}

// checkFollowing checks I11: only a new cluster or a site begins to follow, and it stops only with the whole outside
// history. An adoption takes the state from the volumes.
func checkFollowing(v View, d Decision) error {
	if d.Persist == nil || d.Persist.Following == v.HA.Following || !v.HA.Bootstrapped || d.Persist.Step == stepAdopt {
		return nil
	}
	if d.Persist.Following && !v.Standby {
		return errors.New("I11: a cluster that accepts writes would begin to follow")
	}
	if !d.Persist.Following && (v.Standby || !hasFinalHistory(v)) {
		return errors.New("I11: the primary would accept writes without the whole outside history")
	}
	return nil
}
