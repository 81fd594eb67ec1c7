// SPDX-License-Identifier: Apache-2.0

package verification

import (
	"context"
	"database/sql"
	"sync/atomic"

	"github.com/keelson-dev/mysql-operator/internal/instance/component"
	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/server"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/content"
)

// Pools return pools of other components, or nil, because all connections that are reserved for components are taken.
type Pools struct {
	// Reading is held for a step, Locking for a lock, and Guarding only for short statements.
	Reading, Locking, Guarding func() *sql.DB

	dictionary *content.Dictionary
}

// New returns the component and its service.
func New(paths layout.Paths, pools Pools) component.Registration {
	pools.dictionary = &content.Dictionary{}
	s := &service{Pools: pools, paths: paths, store: store{paths: paths}, ordered: make(chan struct{}, 1), offers: make(chan offer)}
	return component.Registration{Name: "verification", Component: s, Services: []server.Service{{
		Desc: &wire.Verification_ServiceDesc, Impl: s,
		Callers: map[string][]string{
			"Direct": {naming.IdentityOperator}, "Exchange": {naming.IdentityInstance},
			"Read": {naming.IdentityInstance, naming.IdentityBackup}, "Offer": {naming.IdentityBackup},
		},
	}}}
}

type service struct {
	wire.UnimplementedVerificationServer
	Pools

	paths layout.Paths
	store store
	// env is nil until Run has been called.
	env     atomic.Pointer[component.Env]
	order   atomic.Pointer[wire.VerificationOrder]
	ordered chan struct{}
	// standby is the timeline of the last offer, or nil before the first.
	standby atomic.Pointer[string]
	offers  chan offer
}

// Run implements component.Component.
func (s *service) Run(ctx context.Context, env component.Env) error {
	s.env.Store(&env)
	for ctx.Err() == nil {
		env.Report(func(r *server.Reports) { r.Verification = &wire.VerificationReport{} })
		snapshot, changed := env.Latest()
		if epoch := snapshot.GetMarker().GetEpoch(); s.leads(snapshot, epoch) {
			s.lead(ctx, env, epoch)
			continue
		}
		select {
		case <-ctx.Done():
		case <-changed:
		case <-s.ordered:
		}
	}
	return nil
}

// leads reports whether this is the open primary of an epoch, and has an order for it.
func (s *service) leads(snapshot *wire.Snapshot, epoch int64) bool {
	marker, order := snapshot.GetMarker(), s.order.Load()
	return snapshot.GetState() == wire.State_STATE_RUNNING && snapshot.GetServer().GetOpen() && !marker.GetDrain() &&
		marker.GetRole() == wire.Role_ROLE_PRIMARY && marker.GetEpoch() == epoch && order != nil && order.GetEpoch() == epoch
}

// lead compares until the primary closes. A switchover must not wait for that.
func (s *service) lead(ctx context.Context, env component.Env, epoch int64) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		defer cancel()
		for snapshot, changed := env.Latest(); ctx.Err() == nil && s.leads(snapshot, epoch); snapshot, changed = env.Latest() {
			select {
			case <-ctx.Done():
			case <-changed:
			}
		}
	}()
	newLeader(s, env).run(ctx)
}

// Direct implements wire.VerificationServer.
func (s *service) Direct(_ context.Context, order *wire.VerificationOrder) (*wire.DirectReply, error) {
	s.order.Store(order)
	select {
	case s.ordered <- struct{}{}:
	default:
	}
	return &wire.DirectReply{}, nil
}

func (s *service) snapshot() *wire.Snapshot {
	if env := s.env.Load(); env != nil {
		latest, _ := env.Latest()
		return latest
	}
	return nil
}

// Exchange implements wire.VerificationServer.
func (s *service) Exchange(_ context.Context, offered *wire.Document) (*wire.Document, error) {
	snapshot := s.snapshot()
	if snapshot.GetState() != wire.State_STATE_RUNNING { // a clone replaces the data directory
		return nil, errNotRunning
	}
	newest, err := s.store.exchange(snapshot.GetMarker().GetClusterUid(), offered.GetJson())
	return &wire.Document{Json: newest}, err
}
