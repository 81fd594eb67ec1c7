// SPDX-License-Identifier: Apache-2.0

package binloghold

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/component"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// askTimeout is short, because the volume may fill while a pass waits for an instance that is down.
const askTimeout = time.Second

// askPeers returns what the instances have executed. One that does not report it keeps its set from before.
func askPeers(ctx context.Context, env component.Env, names []string, before []peer) []peer {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	now := make([]peer, len(names))
	var wg sync.WaitGroup
	for i, name := range names {
		now[i].name = name
		if at := slices.IndexFunc(before, func(p peer) bool { return p.name == name }); at >= 0 {
			now[i] = before[at]
		}
		wg.Go(func() {
			reply, err := env.Ask(ctx, name)
			if err != nil || reply.GetGtid() == nil {
				return
			}
			if executed, err := gtid.Parse(reply.GetGtid().GetExecuted()); err == nil {
				now[i].executed = executed
			}
		})
	}
	wg.Wait()
	return withoutUnknownReadReplicas(now)
}

// withoutUnknownReadReplicas omits the read replicas that have never reported a set. One may never be scheduled, and
// would then hold every binlog. If it does need a purged file, it is cloned again.
func withoutUnknownReadReplicas(peers []peer) []peer {
	return slices.DeleteFunc(peers, func(p peer) bool {
		return p.executed.IsEmpty() && naming.IsReadReplicaName(p.name)
	})
}
