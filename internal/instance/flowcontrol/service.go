// SPDX-License-Identifier: Apache-2.0

package flowcontrol

import (
	"context"
	"os"
	"slices"
	"strconv"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

const (
	// boundFile holds the bound in milliseconds. It is on the run volume, so that a restarted container enforces it
	// without the operator.
	boundFile = "max-catch-up"
	fileMode  = 0o640
)

type service struct {
	wire.UnimplementedFlowControlServer
	path string
	// changed wakes the component.
	changed chan struct{}

	mu           sync.Mutex
	milliseconds int64
	ignored      []string
	lenient      bool
}

func newService(path string) *service {
	s := &service{path: path, changed: make(chan struct{}, 1)}
	// Without a valid file there is no bound. The snapshot says so, and the operator sends it again.
	if text, err := os.ReadFile(path); err == nil { //nolint:gosec // the pod's own layout
		s.milliseconds, _ = strconv.ParseInt(string(text), 10, 64)
	}
	return s
}

// SetBound implements wire.FlowControlServer.
func (s *service) SetBound(_ context.Context, request *wire.SetBoundRequest) (*wire.SetBoundReply, error) {
	if request.GetMilliseconds() < 0 {
		return nil, status.Error(codes.InvalidArgument, "the bound must not be negative")
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := os.WriteFile(s.path, strconv.AppendInt(nil, request.GetMilliseconds(), 10), fileMode); err != nil {
		return nil, status.Errorf(codes.Internal, "store the bound: %v", err)
	}
	s.milliseconds, s.ignored, s.lenient = request.GetMilliseconds(), request.GetIgnored(), request.GetLenient()
	select {
	case s.changed <- struct{}{}:
	default:
	}
	return &wire.SetBoundReply{}, nil
}

// ignores reports whether a replica does not count for the bound.
func (s *service) ignores(replica string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Contains(s.ignored, replica)
}

// bound returns the stored bound, or 0 if there is none.
func (s *service) bound() (_ time.Duration, lenient bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return time.Duration(s.milliseconds) * time.Millisecond, s.lenient
}
