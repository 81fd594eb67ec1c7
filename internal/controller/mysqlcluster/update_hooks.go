// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"cmp"
	"context"

	"github.com/keelson-dev/mysql-operator/internal/rollout"
	"github.com/keelson-dev/mysql-operator/internal/rollout/revision"
)

// updateHooks are the points at which other features take part in a rolling update. A nil hook has no effect. Hooks run
// in every reconcile of a cluster that is being updated, so they must return quickly.
type updateHooks struct {
	// canApplyOnline reports whether an instance can move between two revisions without a restart. It is asked only if
	// they differ in nothing but settings and resources.
	canApplyOnline func(s *scope, instance string, from, to revision.Revision) bool
	// applyOnline converges a running instance to a revision. It is repeated until it reports a result, and must cope
	// with an earlier attempt for any revision that was left unfinished.
	applyOnline func(ctx context.Context, s *scope, instance string, from, to revision.Revision) (rollout.OnlineResult, error)
	// inspect checks the change from the last good revision to that of the spec.
	inspect func(ctx context.Context, s *scope, from, to revision.Revision) rollout.Checks
	// beforeRestart prepares an instance for a revision. Its pod is deleted once the result is true.
	beforeRestart func(ctx context.Context, s *scope, instance string, from, to revision.Revision) (ready bool, err error)
	// busy describes another voluntary disruption that is in progress, or returns "".
	busy func(s *scope) string
	// stopped describes an operation that stops all instances, or returns "".
	stopped func(s *scope) string
}

// updateHooks returns the hooks of all features.
func (r *Reconciler) updateHooks() updateHooks {
	return updateHooks{
		// Updates without a restart.
		canApplyOnline: r.canApplyOnline, applyOnline: r.applyOnline,

		// Upgrades between series.
		inspect: r.inspectVersion,

		// Other voluntary disruptions.
		busy: func(s *scope) string { return cmp.Or(scalingBusy(s), readReplicasBusy(s)) }, stopped: scalingStopped,
	}
}

// updateInFlight reports whether an instance is being updated or is soaking. No other voluntary disruption may begin.
// A stalled update does not count, because removing its instance may be the remedy. A change of the version counts
// until it has ended, because a scale-in would remove the copies that its rollback needs.
func (s *scope) updateInFlight() bool {
	p := s.progress()
	begun := p.Phase != rollout.PhasePending || p.WaitingFor == rollout.WaitRestart
	return p.Instance != "" && !p.Stalled || begun && p.Goal() != p.LastGood && revision.ChangesImage(s.cluster)
}
