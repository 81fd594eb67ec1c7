// SPDX-License-Identifier: Apache-2.0

package flowcontrol

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/component"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// replicas asks the in-sync replicas for their estimates. One that does not respond must not hold up the others, so
// each is asked in the background, once at a time.
type replicas struct {
	env   component.Env
	tasks sync.WaitGroup

	mu     sync.Mutex
	asking map[string]bool
	latest map[string]measurement
}

func newReplicas(env component.Env) *replicas {
	return &replicas{env: env, asking: map[string]bool{}, latest: map[string]measurement{}}
}

// replyTimeout is how long a step waits for the replies. A later reply serves the next step.
const replyTimeout = 50 * time.Millisecond

// measure returns the latest estimate of each in-sync replica of a primary.
func (r *replicas) measure(ctx context.Context, primary *wire.Snapshot, ignores func(string) bool) []measurement {
	members := slices.DeleteFunc(slices.Clone(primary.GetMarker().GetInSync()), func(m *wire.Member) bool { return ignores(m.GetName()) })
	var round sync.WaitGroup
	for _, m := range members {
		if m.GetName() != primary.GetInstance() && r.begin(m.GetName()) {
			round.Go(func() { r.ask(ctx, m, primary.GetServer().GetServerUuid()) })
		}
	}
	answered := make(chan struct{})
	r.tasks.Go(func() {
		round.Wait()
		close(answered)
	})
	select {
	case <-answered:
	case <-time.After(replyTimeout):
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	all := make([]measurement, len(members))
	for i, m := range members {
		all[i] = r.latest[m.GetName()]
	}
	return all
}

func (r *replicas) begin(name string) (began bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	began, r.asking[name] = !r.asking[name], true
	return began
}

// ask ignores a replica that is not connected to this server, because it has nothing to apply however far behind it is.
func (r *replicas) ask(ctx context.Context, member *wire.Member, serverUUID string) {
	var m measurement
	reply, err := r.env.Ask(ctx, member.GetName())
	if err == nil && reply.GetMarker().GetIncarnation() == member.GetIncarnation() && reply.GetSourceUuid() == serverUUID {
		m = measurement{at: time.Now(), estimate: reply.GetCatchUp()}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.latest[member.GetName()], r.asking[member.GetName()] = m, false
}
