// SPDX-License-Identifier: Apache-2.0

package accounts

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/keelson-dev/mysql-operator/internal/accounts/grants"
	"github.com/keelson-dev/mysql-operator/internal/instance/component"
	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/server"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/admin"
)

// NewService returns the component that serves the Accounts service. db returns a pool of one connection, which
// serializes the requests, or nil if there is none yet.
func NewService(paths layout.Paths, db func() *sql.DB) component.Registration {
	s := &service{paths: paths, db: db, restrictions: admin.Restrictions{Since: time.Now()}}
	return component.Registration{
		Name: "accounts", Component: s,
		Services: server.ForOperator(&wire.Accounts_ServiceDesc, s, "ApplyDatabase", "DropDatabase", "ApplyUser",
			"DropUser", "CheckExpiry", "CheckRequesters", "ListTenants", "RestrictTenants", "EndTenantSessions"),
	}
}

type service struct {
	wire.UnimplementedAccountsServer
	paths layout.Paths
	db    func() *sql.DB
	env   atomic.Pointer[component.Env]
	// dropping counts the sessions that are dropping a database, which can outlast the request by minutes.
	dropping atomic.Int32
	watcher  watcher

	ending       sync.Mutex // guards restrictions
	restrictions admin.Restrictions
}

// Run implements component.Component.
func (s *service) Run(ctx context.Context, env component.Env) error {
	s.env.Store(&env)
	s.watcher.run(ctx, env, s.db)
	return nil
}

// ApplyDatabase implements wire.AccountsServer.
func (s *service) ApplyDatabase(ctx context.Context, r *wire.DatabaseRequest) (*wire.DatabaseReply, error) {
	reply := &wire.DatabaseReply{}
	return reply, s.apply(ctx, r, admin.KindDatabase, grants.CheckDatabase(r.GetName()), func(session *admin.Session) error {
		want := admin.Database{Name: r.GetName(), CharacterSet: r.GetCharacterSet(), Collation: r.GetCollation()}
		have, changes, err := session.ApplyDatabase(ctx, want)
		reply.Changes, reply.CharacterSet, reply.Collation = changes, have.CharacterSet, have.Collation
		return err
	})
}

// DropDatabase implements wire.AccountsServer.
func (s *service) DropDatabase(ctx context.Context, r *wire.DatabaseRequest) (*wire.DatabaseReply, error) {
	return &wire.DatabaseReply{}, s.drop(ctx, r, admin.KindDatabase, grants.CheckDatabase(r.GetName()), func(session *admin.Session) error {
		s.dropping.Add(1)
		defer s.dropping.Add(-1)
		return session.DropDatabase(ctx, r.GetName())
	})
}

// ApplyUser implements wire.AccountsServer.
func (s *service) ApplyUser(ctx context.Context, r *wire.UserRequest) (*wire.UserReply, error) {
	owner, err := s.owner()
	if err != nil {
		return nil, err
	}
	want, reply := userOf(r), &wire.UserReply{}
	return reply, s.apply(ctx, r, admin.KindUser, checkUser(want, owner), func(session *admin.Session) (err error) {
		if want.Grants, reply.Withheld, err = session.LimitGrants(ctx, requesterOf(r.GetRequester()), want.Grants); err != nil {
			return err
		}
		want.Expired = grants.HasExpired(want.Expires, time.Now().Unix())
		result, err := session.ApplyUser(ctx, want)
		if err == nil && len(result.Changes) > 0 {
			_, err = s.watcher.endSessions(ctx, session)
		}
		if err != nil {
			return err
		}
		reply.Changes, reply.Failures, reply.Rotation, reply.Expired = result.Changes, result.Failures, result.Rotation, want.Expired
		reply.PasswordPending, reply.HasOldPassword, reply.ReplicationRevoked = result.PasswordPending, result.HasOldPassword, result.ReplicationRevoked
		reply.ReadsBinlog, reply.DirectDumps, reply.AllRolesActive = result.ReadsBinlog, result.DirectDumps, result.AllRolesActive
		if reply.MissingDatabases, err = session.MissingDatabases(ctx, want.Grants); err != nil {
			return err
		}
		if reply.SharedDatabases, err = session.SharedDatabases(ctx, want.Account); err != nil {
			return err
		}
		reply.GtidExecuted, err = session.Executed(ctx)
		return err
	})
}

// DropUser implements wire.AccountsServer. The reply has a failure if the account was locked instead.
func (s *service) DropUser(ctx context.Context, r *wire.UserRequest) (*wire.UserReply, error) {
	owner, err := s.owner()
	if err != nil {
		return nil, err
	}
	var deleted time.Time
	if second := r.GetDeletedAt(); second != 0 {
		deleted = time.Unix(second, 0)
	}
	reply := &wire.UserReply{}
	return reply, s.drop(ctx, r, admin.KindUser, grants.CheckUser(r.GetName(), owner), func(session *admin.Session) error {
		result, err := session.DropUser(ctx, userOf(r).Account, deleted)
		if reply.Dropped = result.Dropped; result.Defined != "" {
			reply.Failures = []string{"the account was locked instead, because it is the definer of " + result.Defined +
				"; drop these objects or change their definer, then drop the account with SQL"}
		}
		return err
	})
}

// CheckExpiry implements wire.AccountsServer.
func (*service) CheckExpiry(context.Context, *wire.UserRequest) (*wire.UserReply, error) {
	return &wire.UserReply{}, nil
}

// owner returns the name of the application's account.
func (s *service) owner() (string, error) {
	credentials, err := s.paths.ReadCredentials()
	if err != nil {
		return "", status.Error(codes.FailedPrecondition, err.Error())
	}
	return credentials.Owner, nil
}

func userOf(r *wire.UserRequest) admin.User {
	user := admin.User{
		Name: r.GetName(), Host: r.GetHost(), MaxConnections: r.GetMaxConnections(), Expires: r.GetExpiresAt(),
		Password: string(r.GetPassword()), InGracePeriod: r.GetInGracePeriod(), Revision: r.GetRevision(), Grants: grantsOf(r.GetGrants()),
		DirectDumps: admin.DirectDumps(r.GetDirectDumps()),
	}
	if published := r.GetPublishedPassword(); len(published) <= naming.MaxPassword {
		user.Published = string(published) // a longer one cannot be valid, and hashing cost is quadratic in the length
	}
	return user
}

func grantsOf(list []*wire.UserGrant) (out []grants.Grant) {
	for _, g := range list {
		out = append(out, grants.Grant{
			Privileges: g.GetPrivileges(), Database: g.GetDatabase(), Table: g.GetTable(), Pattern: grants.Pattern(g.GetDatabasePattern()),
		})
	}
	return out
}

func checkUser(user admin.User, owner string) error {
	if n := len(user.Password); n == 0 || n > naming.MaxPassword {
		return fmt.Errorf("the password must have 1 to %d bytes", naming.MaxPassword)
	}
	errs := []error{grants.CheckUser(user.Name, owner)}
	for _, g := range user.Grants {
		errs = append(errs, g.Check())
	}
	return errors.Join(errs...)
}

// run calls work with a session, unless the request is invalid or this instance cannot accept it. It returns a gRPC
// status. ResourceExhausted tells the operator to keep waiting, because the only connection is dropping a database.
func (s *service) run(ctx context.Context, term *wire.PrimaryTerm, invalid error, work func(*admin.Session) error) error {
	if invalid != nil {
		return status.Error(codes.InvalidArgument, invalid.Error())
	}
	if s.dropping.Load() > 0 {
		return status.Error(codes.ResourceExhausted, "the primary is busy dropping a database")
	}
	err := s.inSession(ctx, term, work)
	_, taken := errors.AsType[*admin.TakenError](err)
	switch _, refused := errors.AsType[*admin.RefusedError](err); {
	case taken:
		return status.Error(codes.AlreadyExists, err.Error())
	case refused:
		return status.Error(codes.Aborted, err.Error())
	case err != nil:
		return status.Error(codes.FailedPrecondition, err.Error())
	}
	return nil
}

func (s *service) inSession(ctx context.Context, term *wire.PrimaryTerm, work func(*admin.Session) error) error {
	session, err := Open(ctx, s.env.Load(), s.db(), term)
	if err != nil {
		return err
	}
	defer session.Close()
	return work(session)
}

// checkPrimary returns why an account-management statement must not run now, or nil. It applies the rule of
// Primary.AcceptsAccountStatements to a snapshot.
func checkPrimary(snapshot *wire.Snapshot, term *wire.PrimaryTerm) error {
	marker, running := snapshot.GetMarker(), snapshot.GetServer()
	switch {
	case marker.GetRole() != wire.Role_ROLE_PRIMARY || marker.GetClusterUid() != term.GetClusterUid() || marker.GetEpoch() != term.GetEpoch():
		return fmt.Errorf("the instance is not the primary of epoch %d", term.GetEpoch())
	case !marker.GetOpen() || !snapshot.AcceptsWrites():
		return errors.New("the primary does not accept writes")
	case running.GetSourceEnabled() && running.GetClients() < running.GetWaitFor():
		return errors.New("too few replicas are connected to acknowledge a statement")
	}
	return nil
}
