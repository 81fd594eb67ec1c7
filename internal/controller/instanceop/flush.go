// SPDX-License-Identifier: Apache-2.0

package instanceop

import (
	"context"

	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
)

// flusher is implemented by Instances that can make mysqld write its dirty pages.
type flusher interface {
	Flush(ctx context.Context, key instances.Key) (flushing bool, err error)
}

// Flush makes an instance write its dirty pages, and reports whether the deletion of its pod should wait. Without it,
// the shutdown of a large instance would outlast the grace period and end in a crash recovery. No data depends on it,
// so an instance that does not respond or lacks the call is not waited for.
func (a Actor) Flush(ctx context.Context, instance string) (wait bool) {
	f, supported := a.Instances.(flusher)
	observed := a.State.Observations[instance]
	if !supported || !observed.IsLive(a.State.Now) || observed.Snapshot.GetServer() == nil {
		return false
	}
	flushing, err := f.Flush(ctx, a.State.Key(instance))
	return err == nil && flushing
}
