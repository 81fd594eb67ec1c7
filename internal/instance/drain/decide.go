// SPDX-License-Identifier: Apache-2.0

package drain

import (
	"cmp"
	"net/netip"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql"
)

const (
	// minIdle separates a connection that is back in its pool from one that is between two statements of a request, such
	// as the validation and BEGIN.
	minIdle = 2 * time.Millisecond
	// maxDelay is how late a KILL may be at first, and delayShare divides the times that extend it.
	maxDelay, delayShare = 2 * time.Millisecond, 8
	// longIdle limits the idle time that counts. A pool turns to its spare connections as the others are closed.
	longIdle = 160 * time.Millisecond
)

// mayClose reports whether a session that was seen idle may still be closed after a delay. On a saturated node the
// manager waits tens of milliseconds for a CPU, and the KILL would hit the session's next transaction. More is
// tolerated for a session that has been idle for long, and the longer the drain has tried: a session that stays open
// almost certainly gets an error.
func mayClose(c mysql.Client, delay, tried time.Duration) bool {
	return delay <= maxDelay+(min(c.Age, longIdle)+tried)/delayShare
}

// decide returns the sessions to close now, and how many others are worth waiting for. A session that has been in
// the same state for Timeout is not: one that holds a user lock for hours would prolong every switchover.
func decide(clients []mysql.Client, routers routerPods) (idle []mysql.Client, busy int) {
	for _, c := range clients {
		address, _ := netip.ParseAddr(c.Host) // invalid for a local session, and during a login
		_, routed := routers[address.Unmap()]
		switch {
		case routed && !c.Busy && c.Age >= minIdle:
			idle = append(idle, c)
		case (routed || c.Host == "") && c.Age < Timeout:
			busy++
		}
	}
	// A session that was used recently is likely to be used again soon, so it is closed first.
	slices.SortFunc(idle, func(a, b mysql.Client) int { return cmp.Compare(a.Age, b.Age) })
	return idle, busy
}
