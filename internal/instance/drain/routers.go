// SPDX-License-Identifier: Apache-2.0

package drain

import (
	"maps"
	"net/netip"
	"sync"
	"time"
)

const (
	// forgetAfter is how long an address counts as a router pod after its last check.
	forgetAfter = 2 * time.Second
	// overdueAfter is when a router pod is no longer waited for. It checks every 200 ms, but not while it terminates.
	overdueAfter = 300 * time.Millisecond
	// settleTime lets a router pod read the answer, and the connections that it had already passed on arrive.
	settleTime = 10 * time.Millisecond
	// maxRouters bounds the memory, because the checks are not authenticated.
	maxRouters = 1024
)

// Routers holds the router pods. Those with HAProxy are known by their checks of the primary's role endpoint. The zero
// value is ready to use.
type Routers struct {
	Moves Moves

	mu   sync.Mutex
	pods routerPods
}

// routerPods holds the router pods by address.
type routerPods map[netip.Addr]routerPod

type routerPod struct {
	checked time.Time
	// refused is since when it has been told to send no new connections, or zero.
	refused time.Time
}

// Answer is the answer to a check.
type Answer struct {
	To netip.Addr
	At time.Time
	// Accepts is true if the router may send new connections.
	Accepts bool
}

// Record records an answer.
func (r *Routers) Record(a Answer) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.pods.forget(a.At)
	address := a.To.Unmap()
	pod, known := r.pods[address]
	if !known && len(r.pods) >= maxRouters {
		return
	}
	pod.checked = a.At
	if a.Accepts {
		pod.refused = time.Time{}
	} else if pod.refused.IsZero() {
		pod.refused = a.At
	}
	if r.pods == nil {
		r.pods = routerPods{}
	}
	r.pods[address] = pod
}

func (r *Routers) current(now time.Time) routerPods {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.pods.forget(now)
	return maps.Clone(r.pods)
}

func (p routerPods) forget(now time.Time) {
	maps.DeleteFunc(p, func(_ netip.Addr, pod routerPod) bool { return now.Sub(pod.checked) > forgetAfter })
}

// hold reports whether a client that reconnects is held. It can reach any router pod, not only its previous one.
func (p routerPods) hold(now time.Time) bool {
	some := false
	for _, pod := range p {
		if !pod.holds(now) && now.Sub(pod.checked) < overdueAfter {
			return false
		}
		some = some || pod.holds(now)
	}
	return some
}

func (p routerPod) holds(now time.Time) bool {
	return !p.refused.IsZero() && now.Sub(p.refused) >= settleTime
}
