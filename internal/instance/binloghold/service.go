// SPDX-License-Identifier: Apache-2.0

package binloghold

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"sync"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/keelson-dev/mysql-operator/internal/instance/component"
	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/server"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

const fileMode = 0o640

// New returns the component and its gRPC service.
func New(paths layout.Paths) component.Registration {
	s := &service{path: paths.BinlogHold(), changed: make(chan struct{}, 1)}
	p := newPurger(paths, s)
	return component.Registration{
		Name:       "binloghold",
		Component:  p,
		Collectors: []prometheus.Collector{p.size, p.forced, p.overdue},
		Services:   server.ForOperator(&wire.BinlogHold_ServiceDesc, s, "Hold"),
	}
}

// service stores the operator's requests.
type service struct {
	wire.UnimplementedBinlogHoldServer
	path string
	// changed wakes the purger after the file has been created, changed or removed.
	changed chan struct{}
	mu      sync.Mutex
}

// Hold implements wire.BinlogHoldServer.
func (s *service) Hold(_ context.Context, request *wire.HoldRequest) (*wire.HoldReply, error) {
	archived, err := gtid.Parse(request.GetArchived())
	if err != nil {
		return nil, status.Errorf(codes.InvalidArgument, "archived is not a GTID set: %v", err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	stored, err := s.load()
	if err == nil && stored.enabled == request.GetEnabled() && (!stored.enabled || stored.archived.Equal(archived)) {
		return &wire.HoldReply{}, nil
	}
	err = s.store(hold{enabled: request.GetEnabled(), archived: archived})
	select {
	case s.changed <- struct{}{}:
	default:
	}
	if err != nil {
		return nil, status.Errorf(codes.Internal, "store the binlog hold: %v", err)
	}
	return &wire.HoldReply{}, nil
}

func (s *service) load() (hold, error) {
	text, err := os.ReadFile(s.path)
	if errors.Is(err, fs.ErrNotExist) {
		return hold{}, nil
	}
	// Damaged content is read as the empty set, which keeps every file.
	archived, _ := gtid.Parse(string(text))
	return hold{enabled: true, archived: archived}, err
}

// store makes only the file's existence durable. A crash may leave it with an earlier or a shortened set, which keeps
// more files than necessary until the operator's next request.
func (s *service) store(h hold) error {
	var err error
	if h.enabled {
		err = layout.ReplaceFile(s.path, []byte(h.archived.String()), fileMode)
	} else {
		err = os.Remove(s.path)
	}
	if err != nil {
		return err
	}
	dir, err := os.Open(filepath.Dir(s.path))
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}
