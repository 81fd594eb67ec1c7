// SPDX-License-Identifier: Apache-2.0

package planner

import (
	"fmt"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// FailureThreshold is how long an instance must be unreachable before that counts as one witness. It is three
// one-second heartbeats, so that a single lost message has no effect.
const FailureThreshold = 3 * time.Second

// requeueInterval is how soon to plan again while the cluster is not in its desired state. Missing messages trigger no
// event, so they must be polled for.
const requeueInterval = time.Second

// Persisted steps and their deadlines, after which every decision reports the step as overdue. None is aborted at its
// deadline: a bootstrap has no earlier state to return to, and an aborted adoption or clone would only start again.
const (
	stepBootstrap   = "Bootstrap"
	stepAdopt       = "Adopt"
	stepReseed      = "Reseed"
	stepReprovision = "Reprovision"

	bootstrapDeadline   = 10 * time.Minute
	adoptDeadline       = 10 * time.Minute
	reprovisionDeadline = 6 * time.Hour // long enough to clone terabytes
)

// The reasons of decisions. Each comment gives the meaning and the remedy, and is published in
// docs/reference/conditions.md and by `kubectl mysql why`.
const (
	// ReasonMixedClusters means that the volumes hold data of more than one cluster. Delete the PVCs that do not belong
	// to this cluster.
	ReasonMixedClusters Reason = "MixedClusters"
	// ReasonWaitingToAdopt means that existing data was found and a volume has not reported its content yet. Start the
	// pod that the message names. If it cannot be recovered, promote another instance and accept data loss; the volume is
	// retained. Delete a PVC only if you are sure that you do not need its data.
	ReasonWaitingToAdopt Reason = "WaitingToAdopt"
	// ReasonAdoptRefused means that an acknowledged write may be on a missing volume, or that two volumes each have
	// transactions that the other lacks. Restore the missing volume.
	ReasonAdoptRefused Reason = "AdoptRefused"
	// ReasonAdopting means that the operator is adopting the data on existing volumes.
	ReasonAdopting Reason = "Adopting"
	// ReasonBootstrapWaiting means that the cluster is not initialized until every volume is known to be empty. The
	// message names the pod that has not reported, and why.
	ReasonBootstrapWaiting Reason = "WaitingForInstances"
	// ReasonBootstrapping means that the initial data directory is being created.
	ReasonBootstrapping Reason = "Bootstrapping"
	// ReasonPrimaryLost means that the primary's data is lost or unusable, and no other instance is known to hold every
	// acknowledged write. If the message names a setting to revert, revert it; no data is lost. Otherwise restore a
	// volume that the message names, or promote a remaining instance, which loses the writes that only the lost instances
	// held.
	ReasonPrimaryLost Reason = "PrimaryLost"
	// ReasonElecting means that the primary is not serving, and the operator is collecting the GTID sets of the in-sync
	// replicas for a failover.
	ReasonElecting Reason = "ElectingPrimary"
	// ReasonPromoting means that another instance was made the primary. It accepts clients once enough replicas are
	// connected to it.
	ReasonPromoting Reason = "PromotingPrimary"
	// ReasonPromotedWithLoss means that an instance was promoted although missing instances may hold acknowledged writes.
	// Their data is kept if they return.
	ReasonPromotedWithLoss Reason = "PromotedWithDataLoss"
	// ReasonSwitchingOver means that a planned switchover waits for its target to load the buffer pool, or is in progress.
	// The old primary then briefly stops accepting clients.
	ReasonSwitchingOver Reason = "SwitchingOver"
	// ReasonSwitchoverGivenUp means that a switchover was aborted or cannot start. The current primary continues.
	ReasonSwitchoverGivenUp Reason = "SwitchoverGivenUp"
	// ReasonRequestRefused means that the promotion request cannot be carried out. Fix the cause given in the message and
	// repeat the request.
	ReasonRequestRefused Reason = "RequestRefused"
	// ReasonRequestDone means that the requested instance is already the primary.
	ReasonRequestDone Reason = "RequestDone"
	// ReasonPrimaryUnreachable means that the operator cannot reach the primary. This alone does not cause a failover,
	// and clients may be unaffected. The message says what blocks a failover and what you can do.
	ReasonPrimaryUnreachable Reason = "PrimaryUnreachable"
	// ReasonPrimaryDown means that the primary's mysqld is not running. It is restarted automatically. If the message
	// says that the pod cannot start, fix that cause.
	ReasonPrimaryDown Reason = "PrimaryDown"
	// ReasonPrimaryClosed means that the primary is running but accepts no clients until enough replicas hold its
	// transactions. Restore another instance, or lower replication.minInSync, which reduces the number of copies of each
	// write.
	ReasonPrimaryClosed Reason = "PrimaryClosed"
	// ReasonReplicaLost means that a replica was removed from the in-sync set so that writes do not wait for it. It
	// rejoins automatically, unless the message names a cause that you must fix, such as a full volume.
	ReasonReplicaLost Reason = "ReplicaLost"
	// ReasonReplicaErrant means that a replica was removed from the in-sync set because it has errant transactions, which
	// the primary lacks.
	ReasonReplicaErrant Reason = "ReplicaErrant"
	// ReasonReplicaSlow means that a replica was temporarily removed from the in-sync set because it delayed commits.
	ReasonReplicaSlow Reason = "ReplicaSlow"
	// ReasonDiscarding means that errant transactions are being discarded so that the instance can replicate again. They
	// are unacknowledged transactions of a former primary, or were written directly to a replica.
	ReasonDiscarding Reason = "DiscardingTransactions"
	// ReasonReseeding means that the primary holds the only remaining copy and has stopped accepting clients so that it
	// can be cloned.
	ReasonReseeding Reason = "Reseeding"
	// ReasonReplicaJoined means that a replica joined the in-sync set.
	ReasonReplicaJoined Reason = "ReplicaJoined"
	// ReasonOpening means that enough instances hold the primary's transactions, and it is about to accept clients.
	ReasonOpening Reason = "Opening"
	// ReasonTooFewInSync means that writes are blocked by a lost replica, because removing it would leave fewer than
	// minInSync instances. Restore the replica, or lower replication.minInSync, which reduces the number of copies of
	// each write.
	ReasonTooFewInSync Reason = "TooFewInSync"
	// ReasonProvisioning means that an empty instance is being cloned or is waiting for a donor.
	ReasonProvisioning Reason = "Provisioning"
	// ReasonJoiningReplica means that a replica is catching up or cannot start. The message says why.
	ReasonJoiningReplica Reason = "JoiningReplica"
	// ReasonRepairingReplica means that a replica can no longer replicate, or that its data differs from the primary's. It
	// is rewound or re-cloned as soon as that is safe.
	ReasonRepairingReplica Reason = "RepairingReplica"
	// ReasonReplicaRefused means that the operator does not use or repair an instance: it has errant transactions, holds
	// data of another cluster, or is unusable. If the message names a setting to revert, revert it and delete only the
	// pod. Otherwise inspect the data; if you do not need it, delete the PVC and the pod.
	ReasonReplicaRefused Reason = "ReplicaRefused"
	// ReasonInstanceFenced means that an instance is stopped, or is being removed from the in-sync set to be stopped,
	// because fencing was requested. It rejoins when it is unfenced.
	ReasonInstanceFenced Reason = "InstanceFenced"
	// ReasonFenceRefused means that an instance keeps running although fencing was requested, because too few instances
	// would remain. It is fenced once you restore another instance.
	ReasonFenceRefused Reason = "FenceRefused"
	// ReasonSettingsChanged means that a new value of replication.minInSync was recorded.
	ReasonSettingsChanged Reason = "MinInSyncChanged"
	// ReasonFollowingBegan means that the primary is becoming read-only, because another site is to accept writes.
	ReasonFollowingBegan Reason = "FollowingBegan"
	// ReasonFollowingEnded means that the primary has applied all transactions of another server, and is about to accept
	// writes.
	ReasonFollowingEnded Reason = "FollowingEnded"
	// ReasonInstanceMissing means that an instance is not reporting to the operator. The message includes the state of
	// its pod.
	ReasonInstanceMissing Reason = "InstanceMissing"
	// ReasonHealthy means that no action is needed.
	ReasonHealthy Reason = "Healthy"
)

// Reasons returns every reason a Decision may carry, in the order of the table.
func Reasons() []Reason {
	return []Reason{
		ReasonMixedClusters, ReasonWaitingToAdopt, ReasonAdoptRefused, ReasonAdopting, ReasonBootstrapWaiting,
		ReasonBootstrapping, ReasonPromotedWithLoss, ReasonElecting, ReasonPromoting, ReasonPrimaryLost,
		ReasonPrimaryUnreachable, ReasonPrimaryDown, ReasonPrimaryClosed, ReasonSwitchingOver, ReasonSwitchoverGivenUp,
		ReasonRequestRefused, ReasonRequestDone, ReasonReplicaLost, ReasonReplicaErrant, ReasonReplicaSlow, ReasonReseeding, ReasonReplicaJoined, ReasonOpening, ReasonTooFewInSync, ReasonProvisioning,
		ReasonJoiningReplica, ReasonRepairingReplica, ReasonDiscarding, ReasonReplicaRefused, ReasonInstanceFenced,
		ReasonFenceRefused, ReasonSettingsChanged, ReasonFollowingBegan, ReasonFollowingEnded,
		ReasonInstanceMissing, ReasonHealthy,
	}
}

// problem is one row of the decision table. decide returns false if the row does not apply. Plan takes the first row
// that applies, so the order of the table is the order of precedence.
type problem struct {
	// condition and action describe the row in docs/development/ha-protocol.md.
	condition, action string
	decide            func(View) (Decision, bool)
}

// problems returns the decision table.
func problems() []problem {
	return []problem{
		{"The volumes are newer than the status, or there is no status", "Adopt the existing data, or report what is missing", adopt},
		{"No instance has data", "Initialize the first data directory once every volume is known to be empty", bootstrap},
		{"The cluster accepts writes, and is a site that must not", "Make the primary follow", beginFollowing},
		{"The user accepts data loss", "Promote the requested instance and keep the data of the other instances", override},
		{"The deadline of a primary change is too far away, because it was stored by an operator whose clock is ahead", "Reset the deadline", correctDeadline},
		{"An election is in progress", "Promote the member that the others can replicate from; with `maxCatchUpTime`, prefer a quicker one that can open without the others. Resume the old primary if none responds, or if it restarts sooner than the winner catches up", elect},
		{"The primary has failed (by its own report or by two witnesses) or has too few connected replicas, and the others can continue without it", "Raise the epoch, so that only this election or the old primary can continue", beginElection},
		{"The primary has lost its data, and no instance can replace it", "Report what is missing", primaryLost},
		{"The primary is unreachable, and there is no second witness", "Take no action", primaryUnreachable},
		{"A switchover is in progress", "Promote the target once the old primary is closed and enough instances hold its transactions; after the deadline, reopen the old primary", switchOver},
		{"A member of the in-sync set is lost, delays commits, has errant transactions, is a donor with little space, or is marked for fencing or for a repair of its rows", "Remove it from the set, so that commits wait only for the others", dropMember},
		{"A lost member cannot be removed, and only the primary can be the clone donor", "Close the primary during the clone, because a server with a waiting commit cannot be cloned", reseed},
		{"The primary is closed, and enough members hold its transactions", "Open the primary", openPrimary},
		{"The user requests another primary, or the primary is marked for fencing, its pod is terminating, or its node is cordoned", "Start a switchover, or report why it cannot start", beginSwitchover},
		{"A joining replica has received every write that was acknowledged without it", "Add it to the in-sync set", addMember},
		{"A replica has nearly caught up", "Make commits wait for it, so that it can join the in-sync set", joinMember},
		{"`minInSync` was changed", "Record the new value", recordSettings},
		{"An instance has errant transactions", "Record them as discarded before anything is removed", discard},
		{"A replica can no longer replicate, or its rows are to be repaired", "Re-clone it", reprovision},
		{"A following primary has applied the whole outside history, which has ended", "Let it accept writes", endFollowing},
		{"An instance is not in its desired state", "Send it the command for that state", converge},
	}
}

// Plan decides what the cluster does next.
func Plan(v View) Decision {
	for _, p := range problems() {
		if d, applies := p.decide(v); applies {
			pruneKept(d.Persist)
			return withFinalWait(v, withRequeue(v, withWatermark(v, withOverdue(v, withUnblock(v, d)))))
		}
	}
	return Decision{Reason: ReasonHealthy}
}

// withRequeue sets Decision.Wait while a condition is running towards a timeout: missed heartbeats, a disconnected
// receiver, or a waiting commit. No event marks the timeout, so the planner would not be called otherwise.
func withRequeue(v View, d Decision) Decision {
	for _, i := range v.Instances {
		r, _ := i.Report.Get()
		s, _ := r.Server.Get()
		if d.Wait == 0 && (i.Silence > requeueInterval || s.ReceiverDown > 0 || s.OldestWait > requeueInterval || r.Hang.Kind != HangNone) {
			d.Wait = requeueInterval
		}
	}
	if rest := v.HA.RestUntil.Sub(v.Now); d.Wait == 0 && rest > 0 {
		d.Wait = rest // the aborted change may be retried then
	}
	return d
}

// maxGTIDSetLength is the CRD's limit for a GTID set in the status. A set with many gaps or sources can be longer, and
// a state that cannot be stored would block all further decisions.
const maxGTIDSetLength = 65536

func storable(set gtid.Set) bool { return len(set.String()) <= maxGTIDSetLength }

// withWatermark adds the open primary's executed set to the watermark whenever the status is written anyway. If the
// result is too long to store, the older watermark stays, which only makes the check less strict.
func withWatermark(v View, d Decision) Decision {
	_, r, live := v.primary()
	s, _ := r.Server.Get()
	sets, known := r.GTID.Get()
	if d.Persist != nil && d.Persist.Epoch == v.HA.Epoch && live && applied(r) && s.Open && known {
		if next := d.Persist.Watermark.Union(v.heldByAll(d.Persist.InSync, sets.Executed)); storable(next) {
			d.Persist.Watermark = next
		}
		d.Persist.Discarded = stillDiscarded(v, d.Persist.Discarded, sets.Executed)
	}
	return d
}

// heldByAll returns the part of a set that every member is known to hold. Their reports may be older than the
// primary's, and a higher watermark would make them appear to have lost transactions.
func (v View) heldByAll(list []Member, set gtid.Set) gtid.Set {
	for _, m := range list {
		i, _ := v.instance(m.Name)
		if i.member() != m {
			return gtid.Set{}
		}
		set = set.Intersect(i.held())
	}
	return set
}

// withOverdue adds a fact if the current step is past its deadline and this decision does not end it.
func withOverdue(v View, d Decision) Decision {
	if d.Persist != nil && d.Persist.Step != v.HA.Step {
		return d
	}
	if v.HA.Step != "" && !v.HA.StepDeadline.IsZero() && v.Now.After(v.stepDeadline()) {
		d.Because = append(slices.Clone(d.Because), "step "+v.HA.Step+" is overdue")
	}
	return d
}

// instance returns the instance of that name.
func (v View) instance(name string) (Instance, bool) {
	i := slices.IndexFunc(v.Instances, func(i Instance) bool { return i.Name == name })
	if i < 0 {
		return Instance{}, false
	}
	return v.Instances[i], true
}

// live returns the instance's report, and whether it arrived within the failure threshold.
func (i Instance) live() (Report, bool) {
	r, known := i.Report.Get()
	return r, known && i.Silence <= FailureThreshold
}

// incarnation returns the last reported incarnation of the instance's complete data, or "" if unknown.
func (i Instance) incarnation() string {
	if m, ok := i.marker(); ok && m.Initialized {
		return m.Incarnation
	}
	return ""
}

func (i Instance) marker() (Marker, bool) {
	r, known := i.Report.Get()
	if !known {
		return Marker{}, false
	}
	return r.Marker.Get()
}

// member returns the instance's name and current incarnation.
func (i Instance) member() Member { return Member{Name: i.Name, Incarnation: i.incarnation()} }

// primary returns the primary of record, its report, and whether that report is live.
func (v View) primary() (Instance, Report, bool) {
	i, found := v.instance(v.HA.Primary)
	if !found {
		return Instance{}, Report{}, false
	}
	r, live := i.live()
	return i, r, live
}

// primaryMember returns the member entry of the primary of record.
func (h HA) primaryMember() (Member, bool) { return h.member(h.Primary) }

// whyUnreachable returns the message for an unreachable instance.
func (i Instance) whyUnreachable() string {
	if _, known := i.Report.Get(); known {
		return i.Name + " is unreachable"
	}
	return i.whyNoReport()
}

// whyNoReport returns the message for an instance that has not reported.
func (i Instance) whyNoReport() string {
	switch {
	case i.StartupFailure != "":
		return fmt.Sprintf("%s has not reported: %s", i.Name, i.StartupFailure)
	case !i.Pod:
		return fmt.Sprintf("%s has not reported: its pod does not exist", i.Name)
	}
	return i.Name + " has not reported yet"
}
