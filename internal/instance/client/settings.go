// SPDX-License-Identifier: Apache-2.0

package client

import (
	"context"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// settingsTimeout is short, because the instance answers from memory and a failover would wait for the call.
const settingsTimeout = time.Second

// ApplySettings asks an instance to change its settings without a restart. A manager of release 0.2.0 lacks the
// service, and is reported as needing a restart.
func (p *Pool) ApplySettings(ctx context.Context, key Key, request *wire.SettingsRequest) (*wire.SettingsReply, error) {
	c, err := service(p, key, wire.NewSettingsClient)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, settingsTimeout)
	defer cancel()
	reply, err := c.Apply(ctx, request)
	if status.Code(err) == codes.Unimplemented {
		return &wire.SettingsReply{
			State: wire.SettingsState_SETTINGS_STATE_NEEDS_RESTART, Message: "its instance manager cannot change settings online",
		}, nil
	}
	return reply, err
}

// Flush asks an instance to write its dirty pages, and reports whether that is still making progress.
func (p *Pool) Flush(ctx context.Context, key Key) (flushing bool, err error) {
	c, err := service(p, key, wire.NewSettingsClient)
	if err != nil {
		return false, err
	}
	ctx, cancel := context.WithTimeout(ctx, settingsTimeout)
	defer cancel()
	reply, err := c.Flush(ctx, &wire.FlushRequest{})
	return reply.GetFlushing(), err
}
