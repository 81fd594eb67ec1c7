// SPDX-License-Identifier: Apache-2.0

package routing

import (
	"net/http"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// verdict is an answer to the router, as an HTTP status.
type verdict int

const (
	serve verdict = http.StatusOK
	keep  verdict = http.StatusNotFound
	down  verdict = http.StatusServiceUnavailable
)

// grace is how long an instance that has stopped serving answers 404 instead of 503. HAProxy stops new connections
// after one 404, but only after several 503s. It also lets sessions survive one slow ping.
const grace = 2 * time.Second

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
// its sessions when it is no longer selected.
func forReads(s *wire.Snapshot, selected bool) verdict {
	switch {
	case !s.GetReady():
		return down
	case selected && s.GetMarker().GetRole() == wire.Role_ROLE_REPLICA && !s.GetStopRequested():
		return serve
	}
	return keep
}

// withGrace returns the answer of an endpoint that last answered serve at the given time.
func withGrace(v verdict, served, now time.Time) verdict {
	if v == down && now.Sub(served) < grace {
		return keep
	}
	return v
}
