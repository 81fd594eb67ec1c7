// SPDX-License-Identifier: Apache-2.0

package leader

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/go-logr/logr"
	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/util/wait"
	coordinationclient "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/leaderelection"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
	"k8s.io/client-go/util/retry"
	"k8s.io/utils/ptr"
	locks "sigs.k8s.io/controller-runtime/pkg/leaderelection"
	"sigs.k8s.io/controller-runtime/pkg/manager"
)

// Lease names the leader Lease and gives its timing.
type Lease struct {
	// Namespace is empty for the namespace of the pod's ServiceAccount.
	Namespace, Name                      string
	Duration, RenewDeadline, RetryPeriod time.Duration
}

// elector competes for the Lease for as long as the manager runs.
type elector struct {
	lease    Lease
	role     *Role
	lock     *resourcelock.LeaseLock
	leases   coordinationclient.LeasesGetter
	election *leaderelection.LeaderElector
	// acquired receives the context of a term that has begun. The context is canceled when the Lease is lost.
	acquired chan context.Context
}

// Elect returns mgr with a role that follows the Lease. mgr's own leader election must be off.
func Elect(mgr manager.Manager, lease Lease) (manager.Manager, error) {
	lock, err := locks.NewResourceLock(rest.CopyConfig(mgr.GetConfig()), mgr, locks.Options{
		LeaderElection: true, LeaderElectionID: lease.Name, LeaderElectionNamespace: lease.Namespace, RenewDeadline: lease.RenewDeadline,
	})
	if err != nil {
		return nil, fmt.Errorf("create leader lock: %w", err)
	}
	e := &elector{lease: lease, role: NewRole(), acquired: make(chan context.Context)}
	var ok bool
	if e.lock, ok = lock.(*resourcelock.LeaseLock); !ok {
		return nil, fmt.Errorf("the leader lock is a %T, not a Lease", lock)
	}
	// The lock's own client has a timeout, which would end a watch.
	if e.leases, err = coordinationclient.NewForConfigAndClient(mgr.GetConfig(), mgr.GetHTTPClient()); err != nil {
		return nil, fmt.Errorf("create Lease client: %w", err)
	}
	e.election, err = leaderelection.NewLeaderElector(leaderelection.LeaderElectionConfig{
		Lock: lock, Name: lease.Name, LeaseDuration: lease.Duration, RenewDeadline: lease.RenewDeadline, RetryPeriod: lease.RetryPeriod,
		Callbacks: leaderelection.LeaderCallbacks{OnStartedLeading: e.announce, OnStoppedLeading: func() {}},
	})
	if err != nil {
		return nil, fmt.Errorf("create leader elector: %w", err)
	}
	if err := mgr.Add(e); err != nil {
		return nil, fmt.Errorf("add leader elector: %w", err)
	}
	return With(mgr, e.role), nil
}

// NeedLeaderElection returns false. The manager then stops the elector first, so the standby takes over while the
// controllers and the webhook server are still shutting down.
func (*elector) NeedLeaderElection() bool { return false }

// Start implements manager.Runnable.
func (e *elector) Start(ctx context.Context) error {
	vacant := make(chan struct{}, 1)
	var watcher sync.WaitGroup
	defer watcher.Wait()
	watcher.Go(func() {
		wait.JitterUntilWithContext(ctx, func(ctx context.Context) { e.watch(ctx, vacant) }, e.lease.RetryPeriod, 1, true)
	})
	for ctx.Err() == nil {
		e.compete(ctx, vacant)
	}
	if e.election.IsLeader() {
		if err := e.release(context.WithoutCancel(ctx)); err != nil {
			logr.FromContextOrDiscard(ctx).Error(err, "Failed to release the leader Lease; the standby takes over when it expires")
		}
	}
	return nil
}

// announce runs in a goroutine of client-go, which may start after the Lease is already lost.
func (e *elector) announce(term context.Context) {
	select {
	case e.acquired <- term:
	case <-term.Done():
	}
}

// compete tries to acquire the Lease at once and then periodically. It returns when a term has ended, or when the Lease
// was released: the next call then acquires it without waiting for the period.
func (e *elector) compete(ctx context.Context, vacant <-chan struct{}) {
	attempt, cancel := context.WithCancel(ctx)
	var run sync.WaitGroup
	defer run.Wait()
	defer cancel()
	run.Go(func() {
		defer cancel()
		e.election.Run(attempt)
	})
	select {
	case <-attempt.Done():
	case <-vacant:
	case term := <-e.acquired:
		e.role.Begin()
		<-term.Done()
		e.role.End()
		if ctx.Err() == nil {
			logr.FromContextOrDiscard(ctx).Info("Lost the leader Lease; not reconciling until it is acquired again")
		}
	}
}

// watch signals when the Lease has no holder. Without a watch, for example for lack of permission, the periodic
// attempts still find that out.
func (e *elector) watch(ctx context.Context, vacant chan<- struct{}) {
	changes, err := e.leases.Leases(e.lock.LeaseMeta.Namespace).Watch(ctx, metav1.ListOptions{
		FieldSelector: fields.OneTermEqualSelector("metadata.name", e.lease.Name).String(),
	})
	if err != nil {
		logr.FromContextOrDiscard(ctx).V(1).Info("Failed to watch the leader Lease", "err", err.Error())
		return
	}
	defer changes.Stop()
	for change := range changes.ResultChan() {
		if lease, ok := change.Object.(*coordinationv1.Lease); ok && ptr.Deref(lease.Spec.HolderIdentity, "") == "" {
			select {
			case vacant <- struct{}{}:
			default:
			}
		}
	}
}

// release gives up the Lease, so that the standby need not wait for it to expire. client-go's ReleaseOnCancel is not
// used, because after a failed renewal it would prolong the term until the release has failed too.
func (e *elector) release(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, e.lease.RenewDeadline)
	defer cancel()
	// A renewal that was canceled may still arrive, and cause a conflict.
	return retry.RetryOnConflict(retry.DefaultRetry, func() error {
		record, _, err := e.lock.Get(ctx)
		if err != nil || record.HolderIdentity != e.lock.Identity() {
			return err
		}
		record.HolderIdentity, record.LeaseDurationSeconds = "", 1
		return e.lock.Update(ctx, *record)
	})
}
