// SPDX-License-Identifier: Apache-2.0

package verification

import (
	"bytes"
	"context"
	"errors"
	"sync"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/component"
	"github.com/keelson-dev/mysql-operator/internal/instance/server"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

const (
	// idleInterval is how often a primary without work checks whether some is due. That reads only memory.
	idleInterval = time.Second
	// retryInterval is how long a server that was unavailable is left alone.
	retryInterval = 3 * time.Second
	// shareInterval is the most progress that a failover loses.
	shareInterval   = 5 * time.Second
	exchangeTimeout = 2 * time.Second
)

// leader runs the comparison on the primary, for one epoch.
type leader struct {
	*service

	env    component.Env
	self   member
	ledger *ledger
	budget budget
	watch  watcher
	listed listing
	// absent has the servers that were unavailable at their last step.
	absent map[member]absence
	// shared is the ledger as it was last stored, at sharedAt, and copies has the replicas that have it.
	shared   []byte
	sharedAt time.Time
	copies   map[member]bool
	// reported is the results of the last report, without the progress.
	reported string
	errors   component.LastError
}

type absence struct {
	why         string
	since, last time.Time
}

func newLeader(s *service, env component.Env) *leader {
	snapshot, _ := env.Latest()
	self := member{snapshot.GetInstance(), snapshot.GetMarker().GetIncarnation()}
	return &leader{service: s, env: env, self: self, absent: map[member]absence{}, copies: map[member]bool{}}
}

// members adds the timeline of the standby site, which its agent reports. It omits a site that is not to be compared.
func (l *leader) members(order *wire.VerificationOrder) (all []member) {
	for _, m := range order.GetInstances() {
		if timeline := l.standby.Load(); m.GetName() != naming.StandbySite || timeline == nil {
			all = append(all, member{m.GetName(), m.GetIncarnation()})
		} else if *timeline != "" {
			all = append(all, member{m.GetName(), *timeline})
		}
	}
	return all
}

func (l *leader) run(ctx context.Context) {
	l.takeOver(ctx)
	for ctx.Err() == nil {
		order, now := l.order.Load(), time.Now()
		l.ledger.enroll(l.members(order), now)
		l.look(ctx, order)
		l.ledger.schedule(order, now)
		l.publish(ctx, order)
		next, wake := l.ledger.next(l.isAvailable, l.budget, time.Now())
		if next != nil {
			l.step(ctx, next)
			continue
		}
		if wake.IsZero() {
			wake = now.Add(idleInterval)
		}
		select {
		case <-ctx.Done():
		case <-l.ordered:
		case <-time.After(min(time.Until(wake), idleInterval)):
		}
	}
}

// takeOver continues from the newest copy of the ledger. This instance may have missed the last ones.
func (l *leader) takeOver(ctx context.Context) {
	marker := l.snapshot().GetMarker()
	own, _ := l.store.exchange(marker.GetClusterUid(), nil) // nothing is written
	l.ledger = decode(marker.GetClusterUid(), own)
	for _, text := range l.exchange(ctx, l.members(l.order.Load()), nil) {
		if theirs := decode(marker.GetClusterUid(), text); theirs.compare(l.ledger) > 0 {
			l.ledger = theirs
		}
	}
	now := time.Now()
	l.ledger.enroll(l.members(l.order.Load()), now)
	l.ledger.rebase(l.self, now)
	l.ledger.Epoch = marker.GetEpoch()
}

// exchange sends a ledger to other instances, and returns the copies of those that have answered.
func (l *leader) exchange(ctx context.Context, to []member, text []byte) map[member][]byte {
	copies := map[member][]byte{}
	ctx, cancel := context.WithTimeout(ctx, exchangeTimeout)
	defer cancel()
	var mu sync.Mutex
	var calls sync.WaitGroup
	defer calls.Wait()
	for _, m := range to {
		if m.Name == l.self.Name || m.Name == naming.StandbySite {
			continue
		}
		calls.Go(func() {
			conn, err := l.env.Peer(m.Name)
			if err != nil {
				return
			}
			if theirs, err := wire.NewVerificationClient(conn).Exchange(ctx, &wire.Document{Json: text}); err == nil {
				mu.Lock()
				defer mu.Unlock()
				copies[m] = theirs.GetJson()
			}
		})
	}
	return copies
}

// publish stores new results on all instances before it reports them, so that the next primary knows what the operator
// does. Mere progress is stored less often.
func (l *leader) publish(ctx context.Context, order *wire.VerificationOrder) {
	results := l.ledger.report("", func(*record) string { return "" })
	results.Percent = nil
	if text := results.String(); text != l.reported || time.Since(l.sharedAt) >= shareInterval {
		l.share(ctx)
		l.reported = text
	}
	report := l.ledger.report(order.GetId(), l.waiting)
	l.env.Report(func(r *server.Reports) { r.Verification = report })
}

func (l *leader) share(ctx context.Context) {
	if !bytes.Equal(encode(l.ledger).GetJson(), l.shared) {
		l.ledger.Sequence++
		l.shared = encode(l.ledger).GetJson()
		clear(l.copies)
		_, err := l.store.exchange(l.ledger.Cluster, l.shared)
		l.log(ctx, err)
	}
	var lacking []member
	for _, r := range l.ledger.replicas() {
		if !l.copies[r.member] {
			lacking = append(lacking, r.member)
		}
	}
	for m := range l.exchange(ctx, lacking, l.shared) {
		l.copies[m] = true
	}
	l.sharedAt = time.Now()
}

func (l *leader) log(ctx context.Context, err error) {
	if ctx.Err() == nil && err != nil && l.errors.IsNew(err) {
		l.env.Log.Error(errors.New(describe(err)), "Failed to continue the comparison of the replicas")
	}
}

// look schedules the tables that depend on the session and have changed.
func (l *leader) look(ctx context.Context, order *wire.VerificationOrder) {
	executed := l.snapshot().GetGtid().GetExecuted()
	if order.GetIntervalSeconds() == 0 || len(l.ledger.replicas()) == 0 || !l.watch.isDue(executed, time.Now()) || l.checkMemory() != nil {
		return
	}
	own, err := l.open(ctx, l.Reading)
	if err != nil {
		return
	}
	defer own.close()
	changed, err := l.watch.look(ctx, own, executed)
	l.log(ctx, err)
	for _, table := range changed {
		l.ledger.watch(table, time.Now())
	}
}

func (l *leader) isAvailable(r *record) bool {
	return time.Since(l.absent[r.member].last) >= retryInterval
}

func (l *leader) waiting(r *record) string { return l.absent[r.member].why }

// noteAbsence postpones a replica. A request does not wait for it indefinitely.
func (l *leader) noteAbsence(r *record, why string) {
	a, now := l.absent[r.member], time.Now()
	if a.why, a.last = why, now; a.since.IsZero() {
		a.since = now
	}
	l.absent[r.member] = a
	for _, s := range r.Scans {
		if s.Pace == requested && min(now.Sub(a.since), now.Sub(s.Stepped)) >= requestTimeout {
			l.ledger.abandon(r, why)
		}
	}
}
