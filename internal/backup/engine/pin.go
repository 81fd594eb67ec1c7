// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"crypto/rand"
	"fmt"
	"sync"
	"time"

	"github.com/go-logr/logr"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/repository"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

const (
	// pinLifetime covers the delay before the next attempt of a restore and the start of its pod, ten minutes each.
	pinLifetime = 30 * time.Minute
	pinRenewal  = time.Minute
	// pinTimeout keeps a store that refuses writes from delaying a restore.
	pinTimeout = 10 * time.Second
)

// pinner holds the pin of one attempt of a restore or drill. A restore continues without a pin if the store refuses it:
// its credentials may be read-only, or the volume full.
type pinner struct {
	repo *repository.Repository
	log  logr.Logger
	// outlive is true if the pin is left to expire, because the next attempt needs the same data.
	outlive bool
	stop    func()

	mu      sync.Mutex
	pin     plan.Pin
	failing bool
}

// pinAll pins the whole directory until narrow is called. Pinning only after the choice would let retention delete the
// chosen backup in between. The caller must call release.
func (r Runner) pinAll(ctx context.Context, repo *repository.Repository) *pinner {
	holder := fmt.Sprintf("a %s", r.Task.Kind)
	if c := r.Task.Cluster; c != nil {
		holder += fmt.Sprintf(" of MySQLCluster %s/%s", c.Namespace, c.Name)
	}
	p := &pinner{repo: repo, log: r.Log, outlive: r.Task.Kind == task.KindRestore, pin: plan.Pin{ID: rand.Text(), Holder: holder}}
	// A pin in a mistyped path would create the directory of a cluster there.
	if timelines, err := repo.TimelineKeys(ctx); err == nil && len(timelines) == 0 {
		p.repo, p.stop = nil, func() {}
		return p
	}
	p.write(ctx)
	ctx, cancel := context.WithCancel(ctx)
	var renewing sync.WaitGroup
	renewing.Go(func() { p.renew(ctx) })
	p.stop = func() { cancel(); renewing.Wait() }
	return p
}

func (p *pinner) renew(ctx context.Context) {
	for backoff.Sleep(ctx, pinRenewal) {
		p.write(ctx)
	}
}

// narrow releases everything that the restore does not need.
func (p *pinner) narrow(ctx context.Context, restore plan.Restore) {
	p.mu.Lock()
	p.pin = p.pin.NarrowedTo(restore)
	p.mu.Unlock()
	p.write(ctx)
}

func (p *pinner) write(ctx context.Context) {
	if p.repo == nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	ctx, cancel := context.WithTimeout(ctx, pinTimeout)
	defer cancel()
	p.pin.Expires = time.Now().UTC().Add(pinLifetime)
	err := p.repo.PutPin(ctx, p.pin)
	if err != nil && !p.failing {
		p.log.Error(err, "Failed to pin the backup; retention could delete it during the restore")
	}
	p.failing = err != nil
}

// release stops the renewal. A pin of the whole directory is always deleted, or a restore that keeps being refused
// would stop retention.
func (p *pinner) release(ctx context.Context) {
	p.stop()
	if p.repo == nil || p.outlive && len(p.pin.Timelines) > 0 {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), pinTimeout)
	defer cancel()
	if err := p.repo.DeletePin(ctx, p.pin.ID); err != nil && !p.failing {
		p.log.Error(err, "Failed to release the pin; it will expire")
	}
}
