// SPDX-License-Identifier: Apache-2.0

package client

import (
	"context"
	"time"

	"google.golang.org/grpc"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// pingInterval is shorter than the heartbeat, so that each heartbeat is answered.
const pingInterval = 500 * time.Millisecond

// Failover is wire.Failover in a form that can be compared.
type Failover struct {
	Timeout   time.Duration
	Instances int32
}

func (f Failover) wire() *wire.Failover {
	if f == (Failover{}) {
		return nil
	}
	return &wire.Failover{TimeoutMilliseconds: f.Timeout.Milliseconds(), Instances: f.Instances}
}

// pinger answers a primary that wants a ping. It needs neither a reconcile nor the API server, which may be slow.
type pinger struct{ sent time.Time }

func (p *pinger) send(ctx context.Context, conn *grpc.ClientConn) {
	if time.Since(p.sent) < pingInterval {
		return
	}
	p.sent = time.Now()
	go func() {
		ctx, cancel := context.WithTimeout(ctx, orderTimeout)
		defer cancel()
		_, _ = wire.NewInstanceClient(conn).Ping(ctx, &wire.PingRequest{}) // the next heartbeat repeats it
	}()
}
