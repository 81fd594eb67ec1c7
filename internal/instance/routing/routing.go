// SPDX-License-Identifier: Apache-2.0

package routing

import (
	"context"
	"database/sql"
	"errors"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/keelson-dev/mysql-operator/internal/instance/component"
	"github.com/keelson-dev/mysql-operator/internal/instance/drain"
	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/server"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

const (
	// selectedFile exists while the -ro Service selects the pod. It is on the run volume, so that it survives a restart
	// of the container, as the pod's label does.
	selectedFile = "serves-reads"
	fileMode     = 0o640
)

// New returns the component, its gRPC service and its endpoints. It records the router pods in routers, and borrows a
// connection from db.
func New(paths layout.Paths, namespace, cluster string, routers *drain.Routers, db func() *sql.DB) component.Registration {
	s := &service{path: filepath.Join(paths.Run, selectedFile), answer: naming.RoleAnswer(namespace, cluster), moves: &routers.Moves, db: db}
	router := []string{naming.IdentityRouter}
	return component.Registration{
		Name:      "routing",
		Component: s,
		Services: []server.Service{{Desc: &wire.Routing_ServiceDesc, Impl: s, Callers: map[string][]string{
			"SetReads": {naming.IdentityOperator}, "Guide": router, "InspectSessions": router, "ListVariables": router, "FindSession": router,
		}}},
		Endpoints: map[string]http.Handler{
			naming.RoleEndpointPrimary: s.endpoint(forWrites, routers.Record),
			naming.RoleEndpointReplica: s.endpoint(func(latest *wire.Snapshot) verdict { return forReads(latest, s.selected()) }, nil),
		},
	}
}

type service struct {
	wire.UnimplementedRoutingServer
	path, answer string
	moves        *drain.Moves
	db           func() *sql.DB
	// tracked is when the instrumentation was last found to be enough.
	tracked atomic.Pointer[time.Time]
	// env is nil until Run has been called.
	env atomic.Pointer[component.Env]
}

// Run implements component.Component. It only gives the handlers access to the snapshot.
func (s *service) Run(_ context.Context, env component.Env) error {
	s.env.Store(&env)
	return nil
}

// SetReads implements wire.RoutingServer.
func (s *service) SetReads(_ context.Context, request *wire.SetReadsRequest) (*wire.SetReadsReply, error) {
	var err error
	if request.GetSelected() {
		err = os.WriteFile(s.path, nil, fileMode)
	} else if err = os.Remove(s.path); errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	if err != nil {
		return nil, status.Errorf(codes.Internal, "store whether the instance serves reads: %v", err)
	}
	return &wire.SetReadsReply{}, nil
}

func (s *service) selected() bool {
	_, err := os.Stat(s.path)
	return err == nil
}

func (s *service) latest() *wire.Snapshot {
	env := s.env.Load()
	if env == nil {
		return nil
	}
	latest, _ := env.Latest()
	return latest
}
