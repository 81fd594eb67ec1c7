// SPDX-License-Identifier: Apache-2.0

package router

import (
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/relay"
)

// Time is counted in ticks, so that a router that was paused does not take all instances for failed.
const (
	tickInterval = 250 * time.Millisecond
	// quietTicks without a message stop new sessions. lostTicks close the existing ones, as they do after a verdict.
	quietTicks, lostTicks = 4, 12
)

// view is what the router knows about an instance.
type view struct {
	name string
	// route is nil without a connection to the manager.
	route *wire.Route
	// silent counts the ticks since its last message, and the others those for which it has been down.
	silent, writesDown, readsDown int
}

func (v *view) tick() {
	count := func(ticks int, verdict wire.Verdict) int {
		if verdict == wire.Verdict_VERDICT_DOWN {
			return ticks + 1
		}
		return 0
	}
	v.silent++
	v.writesDown, v.readsDown = count(v.writesDown, v.route.GetWrites()), count(v.readsDown, v.route.GetReads())
}

func (v *view) isHeard() bool { return v.route != nil && v.silent <= quietTicks }

// use is what a port does with an instance.
type use int

const (
	keeps use = iota
	sends
	closes
)

// forWrites closes the sessions of a primary that has not learned that it was replaced.
func (v *view) forWrites(all []*view) use {
	replaces := func(other *view) bool {
		return other.isHeard() && other.route.GetWrites() == wire.Verdict_VERDICT_SERVE && other.route.GetEpoch() > v.route.GetEpoch()
	}
	switch {
	case max(v.silent, v.writesDown) >= lostTicks, v.route != nil && slices.ContainsFunc(all, replaces):
		return closes
	case v.isHeard() && v.route.GetWrites() == wire.Verdict_VERDICT_SERVE:
		return sends
	}
	return keeps
}

// forReads sends nothing to a replica that is about to be promoted, because that disconnects its clients. The old
// primary knows first.
func (v *view) forReads(all []*view) use {
	promotes := func(other *view) bool {
		ahead := other.route.GetEpoch() - v.route.GetEpoch()
		return other.isHeard() && other.route.GetPrimary() == v.name && (ahead == 0 || ahead == 1)
	}
	switch {
	case max(v.silent, v.readsDown) >= lostTicks:
		return closes
	case v.isHeard() && v.route.GetReads() == wire.Verdict_VERDICT_SERVE && !slices.ContainsFunc(all, promotes):
		return sends
	}
	return keeps
}

// MaxSessions returns how many sessions fit into some memory, which is 0 if it is not limited.
func MaxSessions(memory int64) int {
	const least, most, own = 64, 8192, 16 << 20
	if memory == 0 {
		return most
	}
	return int(min(max((memory-own)/relay.SessionSize, least), most))
}
