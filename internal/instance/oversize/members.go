// SPDX-License-Identifier: Apache-2.0

package oversize

import (
	"context"
	"sync"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/component"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

const callTimeout = time.Second

// tellMembers passes each size on in order, until ctx ends. After a switchover this instance has no members, so it
// keeps those that it has told until it has withdrawn the suspicion.
func tellMembers(ctx context.Context, env component.Env, sizes <-chan int64) {
	told := map[string]bool{}
	for {
		select {
		case <-ctx.Done():
			return
		case bytes := <-sizes:
			s, _ := env.Latest()
			for _, member := range s.GetMarker().GetMembers() {
				told[member.GetName()] = true
			}
			delete(told, s.GetInstance())
			var calls sync.WaitGroup
			for name := range told {
				calls.Go(func() { tell(ctx, env, name, bytes) })
			}
			if calls.Wait(); bytes == 0 {
				clear(told)
			}
		}
	}
}

// tell ignores errors: a member that cannot be reached, or that is of release 0.5.0, is only unprotected.
func tell(ctx context.Context, env component.Env, member string, bytes int64) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	if conn, err := env.Peer(member); err == nil {
		_, _ = wire.NewOversizeClient(conn).Suspect(ctx, &wire.SuspectRequest{StatementBytes: bytes})
	}
}
