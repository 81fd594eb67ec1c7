// SPDX-License-Identifier: Apache-2.0

package accounts

import (
	"cmp"
	"context"
	"errors"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/keelson-dev/mysql-operator/internal/accounts/grants"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/admin"
)

// request is a request for a database or a user.
type request interface {
	GetTerm() *wire.PrimaryTerm
	GetRequester() *wire.Requester
	GetName() string
}

func requesterOf(r *wire.Requester) admin.Requester {
	return admin.Requester{Namespace: r.GetNamespace(), Tenant: r.GetTenant(), Allowed: grantsOf(r.GetAllowedGrants())}
}

// apply is run for a name that is the requester's or unused.
func (s *service) apply(ctx context.Context, r request, kind string, invalid error, work func(*admin.Session) error) error {
	if r.GetRequester().GetTenant() {
		invalid = errors.Join(invalid, grants.CheckTenantName(r.GetName()))
	}
	return s.run(ctx, r.GetTerm(), invalid, func(session *admin.Session) error {
		return session.WithName(ctx, requesterOf(r.GetRequester()), admin.Name{Kind: kind, Text: r.GetName()}, func() error { return work(session) })
	})
}

// drop is run for a name that is the requester's. The name stays so, because accounts keep their privileges on a
// dropped database, and a replica may still have the sessions of a dropped account.
func (s *service) drop(ctx context.Context, r request, kind string, invalid error, work func(*admin.Session) error) error {
	return s.run(ctx, r.GetTerm(), invalid, func(session *admin.Session) error {
		name := admin.Name{Kind: kind, Text: r.GetName()}
		switch owns, err := session.Owns(ctx, requesterOf(r.GetRequester()), name); {
		case err != nil:
			return err
		case !owns:
			return &admin.TakenError{Name: name}
		}
		return work(session)
	})
}

// CheckRequesters implements wire.AccountsServer. The operator of release 0.5.0 calls it, after a downgrade.
func (*service) CheckRequesters(context.Context, *wire.TenantsRequest) (*wire.TenantsReply, error) {
	return &wire.TenantsReply{}, nil
}

// ListTenants implements wire.AccountsServer.
func (s *service) ListTenants(ctx context.Context, r *wire.TenantsRequest) (*wire.TenantsReply, error) {
	reply := &wire.TenantsReply{}
	return reply, s.run(ctx, r.GetTerm(), nil, func(session *admin.Session) (err error) {
		reply.Namespaces, err = session.Tenants(ctx)
		return err
	})
}

// RestrictTenants implements wire.AccountsServer. A failure for one namespace does not spare the others.
func (s *service) RestrictTenants(ctx context.Context, r *wire.TenantsRequest) (*wire.TenantsReply, error) {
	reply := &wire.TenantsReply{}
	return reply, s.run(ctx, r.GetTerm(), nil, func(session *admin.Session) (first error) {
		add := func(changes []string, err error) {
			reply.Changes, first = append(reply.Changes, changes...), cmp.Or(first, err)
		}
		for _, namespace := range r.GetWithdrawn() {
			add(session.LockTenant(ctx, namespace))
			// The routines and triggers of a locked account still run with its privileges.
			add(session.RestrictTenant(ctx, admin.Requester{Namespace: namespace, Tenant: true}))
		}
		selected := []string{r.GetClusterNamespace()}
		for _, tenant := range r.GetAllowed() {
			selected = append(selected, tenant.GetNamespace())
			add(session.RestrictTenant(ctx, requesterOf(tenant)))
		}
		first = cmp.Or(first, session.RecordWithdrawn(ctx, r.GetWithdrawn(), selected), session.SyncTenantDefiners(ctx))
		overlaps, err := session.PatternOverlaps(ctx)
		reply.Overlaps = overlaps
		return cmp.Or(first, err)
	})
}

// EndTenantSessions implements wire.AccountsServer.
func (s *service) EndTenantSessions(ctx context.Context, r *wire.TenantsRequest) (*wire.TenantsReply, error) {
	db := s.db()
	if db == nil {
		return nil, status.Error(codes.Unavailable, "the instance manager is starting")
	}
	session, err := admin.Open(ctx, db, func() error { return errors.New("this session must not write") })
	if err != nil {
		return nil, status.Error(codes.Unavailable, err.Error())
	}
	defer session.Close()
	s.ending.Lock()
	defer s.ending.Unlock()
	namespaces, err := session.Tenants(ctx)
	if err = errors.Join(session.EndTenantSessions(ctx, r.GetWithdrawn(), &s.restrictions), err); err != nil {
		return nil, status.Error(codes.FailedPrecondition, err.Error())
	}
	return &wire.TenantsReply{Namespaces: namespaces}, nil
}
