// SPDX-License-Identifier: Apache-2.0

package online

import (
	"context"
	"encoding/json"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

// requestLifetime is how long a request stays in force without being repeated. Without it, a change that the operator
// has abandoned would stay half applied.
const requestLifetime = 30 * time.Second

// request is the operator's latest request. reply and repeated are guarded by service.mu.
type request struct {
	message  *wire.SettingsRequest
	settings mycnf.Settings
	reply    *wire.SettingsReply
	repeated time.Time
}

// service passes requests to the component.
type service struct {
	wire.UnimplementedSettingsServer
	// changed wakes the component for a new request.
	changed chan struct{}
	mu      sync.Mutex
	latest  *request
	flush   flush
}

// Apply implements wire.SettingsServer.
func (s *service) Apply(_ context.Context, message *wire.SettingsRequest) (*wire.SettingsReply, error) {
	var settings mycnf.Settings
	if err := json.Unmarshal([]byte(message.GetSettings()), &settings); err != nil {
		return nil, status.Errorf(codes.InvalidArgument, "read the settings: %v", err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.expired() || !proto.Equal(s.latest.message, message) {
		s.latest = &request{message: message, settings: settings, reply: inProgress("waiting for mysqld")}
		s.flush.repeated = time.Time{} // the restart was abandoned
		s.wake()
	}
	s.latest.repeated = time.Now()
	return s.latest.reply, nil
}

func (s *service) wake() {
	select {
	case s.changed <- struct{}{}:
	default:
	}
}

func (s *service) expired() bool {
	return s.latest == nil || time.Since(s.latest.repeated) > requestLifetime
}

// pending returns the request that is in progress, or nil.
func (s *service) pending() *request {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.expired() || s.latest.reply.GetState() != wire.SettingsState_SETTINGS_STATE_IN_PROGRESS {
		return nil
	}
	return s.latest
}

func (s *service) answer(r *request, reply *wire.SettingsReply) {
	s.mu.Lock()
	defer s.mu.Unlock()
	r.reply = reply
}

func inProgress(message string) *wire.SettingsReply {
	return &wire.SettingsReply{State: wire.SettingsState_SETTINGS_STATE_IN_PROGRESS, Message: message}
}
