// SPDX-License-Identifier: Apache-2.0

package routing

import (
	"cmp"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

type verdict = wire.Verdict

const (
	serve = wire.Verdict_VERDICT_SERVE
	keep  = wire.Verdict_VERDICT_KEEP
	down  = wire.Verdict_VERDICT_DOWN
)

// forWrites keeps the sessions of a closed primary. Closing them would interrupt the commits that a switchover is
// waiting for.
func forWrites(s *wire.Snapshot) verdict {
	switch {
	case s.GetMarker().GetRole() != wire.Role_ROLE_PRIMARY || s.GetServer() == nil:
		return down
	case s.AcceptsWrites():
		return serve
	}
	return keep
}

// forReads matches the -ro Service: a pod gets connections while it is selected, Ready and not terminating, and keeps
// its sessions when it is no longer selected. A former primary gets none that it is about to close.
func forReads(s *wire.Snapshot, selected bool) verdict {
	switch {
	case !s.GetReady():
		return down
	case selected && s.GetMarker().GetRole() == wire.Role_ROLE_REPLICA && !s.GetStopRequested() && !s.GetServer().GetDisconnectsSoon():
		return serve
	}
	return keep
}

// routeOf lets a primary that has been told to close serve until all routers are ready to hold its sessions.
func routeOf(s *wire.Snapshot, selected bool, move *wire.Move, successor string) *wire.Route {
	route := &wire.Route{
		Writes: forWrites(s), Reads: forReads(s, selected), Move: move,
		Epoch: s.GetMarker().GetEpoch(), Primary: cmp.Or(successor, s.GetMarker().GetPrimary()),
	}
	if route.GetWrites() != down {
		route.Writes = keep
		if s.GetServer().GetOpen() && !s.GetServer().GetReadOnly() && move.GetStep() != wire.MoveStep_MOVE_STEP_HOLD {
			route.Writes = serve
		}
	}
	return route
}
