// SPDX-License-Identifier: Apache-2.0

package planner

import (
	"fmt"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// errantSet returns the transactions that the instance has found to be missing on the primary.
func (i Instance) errantSet() gtid.Set {
	r, _ := i.live()
	set, _ := r.Errant.Get()
	return set
}

// errantKnown reports whether the instance has compared its GTID sets with the primary's.
func (r Report) errantKnown() bool {
	_, known := r.Errant.Get()
	return known
}

func (i Instance) errant() bool { return !i.errantSet().IsEmpty() }

func (i Instance) whyErrant() string {
	return fmt.Sprintf("%s has errant transactions that the primary lacks: %s", i.Name, i.errantSet())
}

// keeps reports whether only the user may discard an instance's errant transactions. That includes a set that is too
// long for the status.
func (v View) keeps(i Instance) bool {
	return v.Spec.KeepErrant || v.HA.Keeps(i.member()) || !storable(i.errantSet())
}

// mayDiscard reports whether an instance's errant transactions may be discarded. An open or elected primary holds
// every acknowledged write; after an adoption, that is less certain.
//
// A member of the in-sync set may only be rewound, and only while the primary is closed: it then still holds the
// acknowledged writes and may be the next primary. An open primary removes it from the set first. The exception is a
// member whose node was reset. It cannot be the next primary, and a primary that needs a copy in its place would
// otherwise wait forever.
func (v View) mayDiscard(i Instance) bool {
	if v.HA.lists(i.member()) && (v.HA.Opened || !rewindable(i) && !v.expendable(i)) {
		return false
	}
	return (v.HA.Opened || v.HA.Step == stepPromote) && !v.keeps(i)
}

// expendable reports whether a member cannot succeed the closed primary, while other replicas hold all of that
// primary's transactions.
func (v View) expendable(i Instance) bool {
	_, primary, _ := v.primary()
	r, live := i.live()
	return live && !r.Intact && hasSpareCopy(v, primary)
}

// discard records which transactions are discarded, before a rewind or a clone removes them.
func discard(v View) (Decision, bool) {
	_, r, _ := v.primary()
	if !applied(r) {
		return Decision{}, false
	}
	for _, i := range v.Instances {
		extra := i.errantSet()
		if extra.IsEmpty() || !v.mayDiscard(i) || v.HA.Discarded.Contains(extra) {
			continue
		}
		ha := v.HA.Clone()
		if ha.Discarded = ha.Discarded.Union(extra); !storable(ha.Discarded) {
			ha.Discarded = extra // an instance that still has earlier discarded transactions reports them again
		}
		return Decision{
			Reason: ReasonDiscarding, Because: []string{i.whyErrant()}, Persist: &ha, Available: availability(r), Progressing: true,
		}, true
	}
	return Decision{}, false
}

// isDiscarded reports whether the instance's errant transactions are recorded as discarded.
func (v View) isDiscarded(i Instance) bool {
	return i.errant() && v.mayDiscard(i) && v.HA.Discarded.Contains(i.errantSet())
}

// rewindable reports whether the errant transactions can be truncated from the binlog, which requires that mysqld has
// not started since they were written.
func rewindable(i Instance) bool {
	r, _ := i.live()
	return i.errant() && r.State == StateOffline && r.CannotRewind == ""
}

// mayHaveMore reports whether an instance has errant transactions, or whether that cannot be ruled out.
func mayHaveMore(primary Report, i Instance) bool {
	r, _ := i.live()
	if r.errantKnown() {
		return i.errant()
	}
	theirs, known := primary.GTID.Get()
	mine, ok := r.GTID.Get()
	return !known || !ok || !theirs.Held().Union(theirs.Owned).Contains(mine.Held())
}

// reprovision replaces the data of a replica that can no longer replicate. The replica must be out of the in-sync set
// and hold nothing that only it has, and only one is replaced at a time (I6). The decision is stored before anything
// is overwritten.
func reprovision(v View) (Decision, bool) {
	p, r, _ := v.primary()
	if !applied(r) || reprovisioning(v) {
		return Decision{}, false
	}
	for _, i := range v.Instances {
		why := v.mustClone(r, i)
		if i.Name == p.Name || why == "" || v.HA.lists(i.member()) && !hasSpareCopy(v, r) {
			continue
		}
		ha := v.HA.Clone()
		ha.InSync = without(ha.InSync, i.member())
		ha.Reprovision = i.member()
		if ha.Step == "" { // a running step takes precedence: a promotion lasts until the primary opens
			ha.Step, ha.StepDeadline = stepReprovision, v.Now.Add(reprovisionDeadline)
		}
		return Decision{
			Reason: ReasonRepairingReplica, Because: []string{why}, Persist: &ha,
			Available: availability(r), Progressing: true,
		}, true
	}
	return Decision{}, false
}

// hasSpareCopy reports whether a broken member may be re-cloned although the primary is closed, because other replicas
// hold all of the primary's transactions. Otherwise the member may be the only other copy (HA rule F5).
func hasSpareCopy(v View, primary Report) bool {
	return !v.HA.Opened && len(holders(v, primary)) > 0
}

// mustClone returns why an instance needs a clone, or "" if it does not or a clone would destroy needed data.
func (v View) mustClone(primary Report, i Instance) string {
	if r, _ := i.live(); i.FenceWanted || r.Hang.Kind.OfDisk() {
		return "" // a fenced instance is left as it is; a full disk has no space for a clone and may be the cause
	}
	if v.isDiscarded(i) && !rewindable(i) {
		return i.whyErrant()
	}
	switch {
	case mayHaveMore(primary, i):
	case broken(i):
		return whyBroken(i)
	case v.repairs(i) && v.primaryUpToDate(primary): // it no longer waits for the replica
		return i.whyDiffers()
	}
	return ""
}

// reprovisioning reports whether the data recorded in Reprovision still exists or is being replaced. The re-clone is
// complete once the instance has other data, whether or not it has joined. An instance that is marked for fencing is
// left as it is and does not block others.
func reprovisioning(v View) bool {
	if v.HA.Reprovision == (Member{}) {
		return false
	}
	i, found := v.instance(v.HA.Reprovision.Name)
	return found && !i.FenceWanted && (i.incarnation() == "" || i.incarnation() == v.HA.Reprovision.Incarnation)
}

// broken reports whether the replica can never catch up without repair.
func broken(i Instance) bool {
	r, live := i.live()
	s, running := r.Server.Get()
	return live && running && i.incarnation() != "" && (s.NeedsClone || s.ApplierError != "" && !s.ApplierRunning)
}

func whyBroken(i Instance) string {
	r, _ := i.Report.Get()
	s, _ := r.Server.Get()
	if s.NeedsClone {
		return i.Name + " needs transactions that the primary can no longer send" + detail(s.ReceiverError)
	}
	return i.Name + " cannot apply transactions" + detail(s.ApplierError)
}
