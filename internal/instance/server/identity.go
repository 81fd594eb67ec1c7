// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"slices"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/pki"
)

// callers maps each method to the identity roles that may call it. A method without an entry is denied.
func callers() map[string][]string {
	operator := []string{naming.IdentityOperator}
	return map[string][]string{
		wire.Instance_Watch_FullMethodName:       operator,
		wire.Instance_Ping_FullMethodName:        operator,
		wire.Instance_Initialize_FullMethodName:  operator,
		wire.Instance_Clone_FullMethodName:       operator,
		wire.Instance_SetRole_FullMethodName:     operator,
		wire.Instance_Rewind_FullMethodName:      operator,
		wire.Instance_Ask_FullMethodName:         {naming.IdentityInstance, naming.IdentityOperator, naming.IdentityBackup},
		wire.Instance_LendClone_FullMethodName:   {naming.IdentityInstance, naming.IdentityBackup},
		wire.Instance_CommitEmpty_FullMethodName: {naming.IdentityInstance, naming.IdentityBackup},
	}
}

// guard authorizes the callers of one cluster.
type guard struct {
	namespace, cluster string
	table              map[string][]string
}

func (g guard) check(ctx context.Context, method string) error {
	caller, err := g.caller(ctx)
	if err != nil {
		return err
	}
	if !slices.Contains(g.table[method], caller.Role) {
		return status.Errorf(codes.PermissionDenied, "%s may not call %s", caller.Role, method)
	}
	return nil
}

// caller returns the identity in the verified client certificate, which must belong to this cluster.
func (g guard) caller(ctx context.Context) (pki.Identity, error) {
	p, ok := peer.FromContext(ctx)
	if !ok {
		return pki.Identity{}, status.Error(codes.Unauthenticated, "no peer")
	}
	info, ok := p.AuthInfo.(credentials.TLSInfo)
	if !ok {
		return pki.Identity{}, status.Error(codes.Unauthenticated, "no certificate")
	}
	id, err := pki.PeerIdentity(info.State)
	if err == nil {
		err = pki.AcceptCluster(g.namespace, g.cluster)(id)
	}
	if err != nil {
		return pki.Identity{}, status.Error(codes.Unauthenticated, err.Error())
	}
	return id, nil
}

func (g guard) unary(ctx context.Context, req any, info *grpc.UnaryServerInfo, next grpc.UnaryHandler) (any, error) {
	if err := g.check(ctx, info.FullMethod); err != nil {
		return nil, err
	}
	return next(ctx, req)
}

func (g guard) stream(srv any, ss grpc.ServerStream, info *grpc.StreamServerInfo, next grpc.StreamHandler) error {
	if err := g.check(ss.Context(), info.FullMethod); err != nil {
		return err
	}
	return next(srv, ss)
}
