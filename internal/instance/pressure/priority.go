// SPDX-License-Identifier: Apache-2.0

package pressure

import (
	"context"
	"time"

	"golang.org/x/sys/unix"
)

const (
	// clientNice is the lowest priority. It ranks threads only within the container, and cannot be raised again.
	clientNice = 19
	// lowerInterval is how long a new client may keep the priority of mysqld's own threads.
	lowerInterval = 500 * time.Millisecond
)

// lowerClients ranks clients below the rest of mysqld. Among hundreds of busy threads of equal rank, the manager's
// queries and the replicas' heartbeats would take seconds, and a working primary would be reported as hung.
func (g *guard) lowerClients(ctx context.Context) error {
	if time.Since(g.lowered) < lowerInterval {
		return nil
	}
	g.lowered = time.Now()
	sessions, err := g.sessions(ctx)
	lower(sessions)
	return err
}

func lower(sessions []session) {
	for _, s := range sessions {
		if s.isClient() {
			_ = unix.Setpriority(unix.PRIO_PROCESS, s.thread, clientNice) // the thread may have exited
		}
	}
}
