// SPDX-License-Identifier: Apache-2.0

package router

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/relay"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
)

// lookupInterval is for the first contact, and for pods that no manager knows.
const lookupInterval = time.Second

// instances holds a peer for each address at which an instance may be, and applies the decisions about them.
type instances struct {
	Config

	writes, reads *relay.Relay
	certificates  *certificates

	mu    sync.Mutex
	peers map[string]*peer
	// found is the result of the last lookup that succeeded.
	found      []string
	hasReached bool
	// moved is when an instance last had its sessions moved.
	moved time.Time
}

func (s *instances) run(ctx context.Context) {
	var running sync.WaitGroup
	defer running.Wait()
	running.Go(func() { s.lookUp(ctx) })
	for backoff.Sleep(ctx, tickInterval) {
		s.change(func() {
			for _, p := range s.peers {
				if p.tick(); p.silent%lostTicks == 0 && p.redial != nil {
					p.redial()
				}
			}
			s.adjustPeers(ctx, &running)
		})
	}
}

func (s *instances) lookUp(ctx context.Context) {
	for failed := false; ctx.Err() == nil; backoff.Sleep(ctx, lookupInterval) {
		looking, cancel := context.WithTimeout(ctx, lostTicks*tickInterval)
		found, err := s.LookUp(looking)
		if cancel(); err == nil {
			s.change(func() { s.found = found })
		} else if !failed && ctx.Err() == nil {
			s.Log.Info("Found no instance in DNS", "err", err.Error())
		}
		failed = err != nil
	}
}

// adjustPeers needs the mutex. It drops a peer only after its sessions have been closed.
func (s *instances) adjustPeers(ctx context.Context, running *sync.WaitGroup) {
	hosts := slices.Clone(s.found)
	for _, p := range s.peers {
		hosts = append(hosts, p.route.GetAddresses()...)
	}
	for host, p := range s.peers {
		if p.silent > lostTicks && !slices.Contains(hosts, host) {
			p.drop()
			delete(s.peers, host)
		}
	}
	for _, host := range hosts {
		if s.peers[host] == nil {
			following, drop := context.WithCancel(ctx)
			p := &peer{all: s, host: host, drop: drop, reports: make(chan struct{}, 1)}
			s.peers[host] = p
			running.Go(func() { p.follow(following) })
		}
	}
}

// change runs a function with the mutex, and applies the result.
func (s *instances) change(update func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	update()
	s.apply()
}

// apply needs the mutex.
func (s *instances) apply() {
	var peers []*peer
	var views []*view
	for _, host := range slices.Sorted(maps.Keys(s.peers)) {
		peers, views = append(peers, s.peers[host]), append(views, &s.peers[host].view)
	}
	var writes, reads []relay.Instance
	for _, p := range peers {
		forWrites, forReads := p.forWrites(views), p.forReads(views)
		if forWrites == sends || forReads == sends && s.writes.Targets() == 0 {
			s.certificates.present(p.route.GetServerCertificate())
		}
		writes, reads = p.assign(s.writes, forWrites, writes), p.assign(s.reads, forReads, reads)
		p.logChange(forWrites, forReads)
	}
	s.writes.SetTargets(writes...)
	s.reads.SetTargets(reads...)
}

// receive takes a message of a peer's manager. The route is nil if it has not changed.
func (s *instances) receive(ctx context.Context, p *peer, route *wire.Route) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if p.silent, s.hasReached = 0, true; route == nil {
		return
	}
	p.route = route
	s.apply()
	s.followMove(ctx, p)
}

// readsTimeout returns how long a new connection waits for a replica. A client may fall back to the primary, so it
// waits long only if a planned change has taken the last one away.
func (s *instances) readsTimeout() time.Duration {
	const brief = 2 * time.Second
	s.mu.Lock()
	defer s.mu.Unlock()
	if time.Since(s.moved) < holdTimeout {
		return holdTimeout
	}
	return brief
}

func (s *instances) isStarted() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.hasReached
}
