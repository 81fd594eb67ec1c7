// SPDX-License-Identifier: Apache-2.0

package routing

import (
	"net/http"
	"net/netip"
	"sync"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/drain"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// This file answers the checks of the HAProxy pods of release 0.5.0, which run until all instances have been restarted.

// grace is how long an instance that has stopped serving answers 404 instead of 503. HAProxy stops new connections
// after one 404, but only after several 503s. It also lets sessions survive one slow ping.
const grace = 2 * time.Second

// withGrace returns the answer of an endpoint that last answered serve at the given time.
func withGrace(v verdict, served, now time.Time) verdict {
	if v == down && now.Sub(served) < grace {
		return keep
	}
	return v
}

// endpoint passes each answer to record, unless that is nil.
func (s *service) endpoint(decide func(*wire.Snapshot) verdict, record func(drain.Answer)) http.Handler {
	var mu sync.Mutex
	var served time.Time
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		v, now := decide(s.latest()), time.Now()
		mu.Lock()
		if v = withGrace(v, served, now); v == serve {
			served = now
		}
		mu.Unlock()
		if from, err := netip.ParseAddrPort(r.RemoteAddr); err == nil && record != nil {
			record(drain.Answer{To: from.Addr(), At: now, Accepts: v == serve})
		}
		switch v { //nolint:exhaustive // the rest is down
		case serve:
			_, _ = w.Write([]byte(s.answer + "\n")) // fails only if the client has disconnected
		case keep:
			http.Error(w, "no new connections", http.StatusNotFound)
		default:
			http.Error(w, "not serving", http.StatusServiceUnavailable)
		}
	})
}
