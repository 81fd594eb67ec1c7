// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"context"

	"github.com/keelson-dev/mysql-operator/internal/instance/bootstrap"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// preparation creates the scratch server's datadir while the instance is empty.
type preparation struct {
	cancel   context.CancelFunc
	finished chan struct{}
	err      error // valid once finished is closed
}

// prepare starts the preparation. It skips instance 0, which is usually initialized instead of cloned.
func (m *Manager) prepare(ctx context.Context) {
	if m.prepared != nil || m.cfg.Instance == naming.Instance(m.cfg.Cluster, 0) {
		return
	}
	if rec, _ := m.store.Get(); rec.KeepsOldData() {
		return // the volume may be full, and saving errant transactions needs space
	}
	ctx, cancel := context.WithCancel(ctx)
	p := &preparation{cancel: cancel, finished: make(chan struct{})}
	m.prepared = p
	m.tasks.Go(func() {
		defer close(p.finished)
		defer cancel()
		p.err = bootstrap.Prepare(ctx, m.launcher)
		if p.err != nil && ctx.Err() == nil {
			m.log.Error(p.err, "Failed to prepare for a clone")
		}
	})
}

// ready waits for the preparation and reports whether it succeeded.
func (p *preparation) ready(ctx context.Context) bool {
	if p == nil {
		return false
	}
	select {
	case <-p.finished:
		return p.err == nil
	case <-ctx.Done():
		p.drop()
		return false
	}
}

// drop cancels the preparation and waits for it. Its files are removed as leftovers.
func (p *preparation) drop() {
	if p == nil {
		return
	}
	p.cancel()
	<-p.finished
}
