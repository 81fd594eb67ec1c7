// SPDX-License-Identifier: Apache-2.0

package planner

import (
	"fmt"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/gtid"
)

// FailureThreshold is how long an instance must be silent before silence counts as one witness: three heartbeats
// of a second, so that one lost message is nothing.
const FailureThreshold = 3 * time.Second

// lookAgain is how soon a pass is repeated while something is not as it should be, for the facts that come as the
// absence of messages.
const lookAgain = time.Second

// Steps that are persisted, and their deadlines, after which every decision says that the step is overdue. None of them
// is aborted by time: before bootstrap there is nothing to go back to, and an adoption or a clone that is given up
// would only be begun again.
const (
	stepBootstrap   = "Bootstrap"
	stepAdopt       = "Adopt"
	stepReseed      = "Reseed"
	stepReprovision = "Reprovision"

	bootstrapDeadline   = 10 * time.Minute
	adoptDeadline       = 10 * time.Minute
	reprovisionDeadline = 6 * time.Hour // a clone of terabytes
)

// Reasons: the rows of the table, and what convergence reports. The comments are printed in
// docs/reference/conditions.md: what it means, and what a person can do.
const (
	// ReasonMixedClusters means that the volumes hold data of more than one cluster. Remove the volume claims that
	// do not belong here.
	ReasonMixedClusters Reason = "MixedClusters"
	// ReasonWaitingToAdopt means that data was found and a volume has not said yet what it holds. Bring up the pod that
	// the message names. If it cannot come back, promote another and accept the loss of data: the volume is kept. Delete a claim only if you
	// know that it holds nothing you need.
	ReasonWaitingToAdopt Reason = "WaitingToAdopt"
	// ReasonAdoptRefused means that an acknowledged write may be on a volume that is missing, or that two volumes each
	// have transactions the other lacks. Bring the missing volume back.
	ReasonAdoptRefused Reason = "AdoptRefused"
	// ReasonAdopting means that the data on kept volumes is being taken over.
	ReasonAdopting Reason = "Adopting"
	// ReasonBootstrapWaiting means that no data is made before every volume is known to be empty. The message says which
	// pod has not reported, and why.
	ReasonBootstrapWaiting Reason = "WaitingForInstances"
	// ReasonBootstrapping means that the first data is being made.
	ReasonBootstrapping Reason = "Bootstrapping"
	// ReasonPrimaryLost means that the primary's data is gone or cannot be used, and no other instance is known to hold every acknowledged
	// write. If the message names a setting to set back, do that, and nothing is lost. Else bring a volume back that it names; or promote
	// what is left, which gives up what only the lost ones held.
	ReasonPrimaryLost Reason = "PrimaryLost"
	// ReasonElecting means that the primary does not serve, and the members of the in-sync set are asked what they have.
	ReasonElecting Reason = "ElectingPrimary"
	// ReasonPromoting means that another instance was made primary. It opens when enough others follow it.
	ReasonPromoting Reason = "PromotingPrimary"
	// ReasonPromotedWithLoss means that an instance was promoted although acknowledged writes may be on others that are
	// missing. What these have is kept when they come back.
	ReasonPromotedWithLoss Reason = "PromotedWithDataLoss"
	// ReasonSwitchingOver means that the primary is being changed as planned: the old one is closed for a moment.
	ReasonSwitchingOver Reason = "SwitchingOver"
	// ReasonSwitchoverGivenUp means that a planned change of the primary was given up or cannot begin, and the old one goes on.
	ReasonSwitchoverGivenUp Reason = "SwitchoverGivenUp"
	// ReasonRequestRefused means that what was asked for cannot be done. The message says why; ask again when that has
	// changed.
	ReasonRequestRefused Reason = "RequestRefused"
	// ReasonRequestDone means that what was asked for is so.
	ReasonRequestDone Reason = "RequestDone"
	// ReasonPrimaryUnreachable means that the operator does not hear the primary. Alone that changes nothing: clients may
	// well reach it. The message says why nobody else takes over, and what you can do.
	ReasonPrimaryUnreachable Reason = "PrimaryUnreachable"
	// ReasonPrimaryDown means that the primary's mysqld does not run. It is started again by itself, unless the message names what keeps its
	// pod from running: that is yours to mend.
	ReasonPrimaryDown Reason = "PrimaryDown"
	// ReasonPrimaryClosed means that the primary runs and lets nobody in before enough replicas hold what it has. Bring another
	// instance back; or lower replication.minInSync, which gives up that a write is on so many instances.
	ReasonPrimaryClosed Reason = "PrimaryClosed"
	// ReasonReplicaLost means that a replica left the in-sync set, so that writes do not wait for it. It returns by itself, unless
	// the message names what only you can mend: give a full volume more room.
	ReasonReplicaLost Reason = "ReplicaLost"
	// ReasonReplicaErrant means that a replica left the in-sync set, because it has transactions that the primary lacks.
	ReasonReplicaErrant Reason = "ReplicaErrant"
	// ReasonReplicaSlow means that a replica left the in-sync set for a while, because it kept commits waiting.
	ReasonReplicaSlow Reason = "ReplicaSlow"
	// ReasonDiscarding means that transactions which nobody was told are committed are given up, so that the instance that
	// has them can follow again.
	ReasonDiscarding Reason = "DiscardingTransactions"
	// ReasonReseeding means that the primary was closed so that a clone can be taken from it: it is the only copy left.
	ReasonReseeding Reason = "Reseeding"
	// ReasonReplicaJoined means that a replica joined the in-sync set.
	ReasonReplicaJoined Reason = "ReplicaJoined"
	// ReasonOpening means that enough instances hold what the primary has, and it is being opened.
	ReasonOpening Reason = "Opening"
	// ReasonTooFewInSync means that writes wait for a lost replica, because leaving it out would leave fewer than minInSync
	// instances. Bring it back; or lower replication.minInSync, which gives up that a write is on so many instances.
	ReasonTooFewInSync Reason = "TooFewInSync"
	// ReasonProvisioning means that an empty instance is being cloned, or waits for a donor.
	ReasonProvisioning Reason = "Provisioning"
	// ReasonJoiningReplica means that a replica is catching up, or cannot start: the message says why.
	ReasonJoiningReplica Reason = "JoiningReplica"
	// ReasonRepairingReplica means that a replica cannot follow any more and is cloned again as soon as it may be.
	ReasonRepairingReplica Reason = "RepairingReplica"
	// ReasonReplicaRefused means that an instance is left alone: it holds transactions that the primary lacks, or data of another cluster, or
	// cannot be used as it is. If the message names a setting to set back, do that, and delete nothing but its pod. Else look at what it
	// holds; if you do not need it, delete its volume claim and its pod.
	ReasonReplicaRefused Reason = "ReplicaRefused"
	// ReasonInstanceFenced means that an instance is stopped, or is left out of the in-sync set to be stopped, because a person
	// wants it so. It comes back when it is unfenced.
	ReasonInstanceFenced Reason = "InstanceFenced"
	// ReasonFenceRefused means that an instance goes on although a person wants it stopped: too few others could go on
	// without it. Bring another instance back, and it is stopped.
	ReasonFenceRefused Reason = "FenceRefused"
	// ReasonSettingsChanged means that another replication.minInSync was recorded.
	ReasonSettingsChanged Reason = "MinInSyncChanged"
	// ReasonInstanceMissing means that an instance does not report. The message says what Kubernetes says of its pod.
	ReasonInstanceMissing Reason = "InstanceMissing"
	// ReasonHealthy means that nothing is to be done.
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
		ReasonFenceRefused, ReasonSettingsChanged,
		ReasonInstanceMissing, ReasonHealthy,
	}
}

// problem pairs a question with its answer. decide returns false when the row does not apply. Plan takes the first
// row that does, so the order of the table is the order of precedence.
type problem struct {
	// wrong and answer are for docs/development/ha-protocol.md.
	wrong, answer string
	decide        func(View) (Decision, bool)
}

// problems is the table.
func problems() []problem {
	return []problem{
		{"data on the volumes is newer than the status, or there is no status", "adopt what is there, or say what is missing", adopt},
		{"nothing has data", "make the first datadir, once every volume of the name is known to be empty", bootstrap},
		{"a person accepts the loss of data", "promote that instance, and keep what the members of the old set have", override},
		{"a change of the primary has more time left than it may take: the clock of the operator that stored it is ahead", "store the deadline anew", correctDeadline},
		{"an election is under way", "the member that the others can follow becomes primary; without an answer the old one goes on", elect},
		{"the primary is dead, by its own word or by two witnesses, or too few replicas hear it; and others can go on without it", "raise the epoch, so that only this election or the old primary can go on", beginElection},
		{"the primary has lost its data, and nobody may replace it", "say what is missing", primaryLost},
		{"the primary does not answer, and that is all that is known", "decide nothing from silence", primaryUnreachable},
		{"a switchover is under way", "when the old primary is closed and enough hold what it has, the new one is primary; over the deadline the old one opens again", switchOver},
		{"a member of the set is gone, keeps commits waiting, has transactions of its own, or is to be fenced", "leave it out, so that commits wait for the others only", dropMember},
		{"a lost member cannot be left out, and only the primary can give its data again", "close the primary while it is cloned: a clone cannot be taken from a server on which a commit waits", reseed},
		{"the primary is closed, and enough members hold what it has", "let it open", openPrimary},
		{"another primary is wanted: by a person, or because this one is to be fenced, or its pod or node is to go", "begin a switchover, or say why not", beginSwitchover},
		{"a replica has received everything that could be acknowledged without it", "it is in sync", addMember},
		{"a replica follows closely", "let commits wait for it, so that it can get in sync", joinMember},
		{"`minInSync` was changed", "store the bound that is in force", recordSettings},
		{"an instance has transactions that the primary lacks", "give them up in writing, before anything is cut", discard},
		{"a replica cannot follow any more", "replace its data by a clone", reprovision},
		{"an instance is not what it should be", "send it its order", converge},
	}
}

// Plan decides what the cluster does next.
func Plan(v View) Decision {
	for _, p := range problems() {
		if d, applies := p.decide(v); applies {
			forgetKept(d.Persist)
			return ripening(v, withWatermark(v, withOverdue(v, d)))
		}
	}
	return Decision{Reason: ReasonHealthy}
}

// ripening looks again where something counts only once it has lasted: a silence, a lost connection, a commit that waits.
// Nothing happens when it has, so nobody would wake us.
func ripening(v View, d Decision) Decision {
	for _, i := range v.Instances {
		r, _ := i.Report.Get()
		s, _ := r.Server.Get()
		if d.Wait == 0 && (i.Silence > lookAgain || s.ReceiverDown > 0 || s.OldestWait > lookAgain || r.Hang.Kind != HangNone) {
			d.Wait = lookAgain
		}
	}
	if rest := v.HA.RestUntil.Sub(v.Now); d.Wait == 0 && rest > 0 {
		d.Wait = rest // what was given up may be tried again then
	}
	return d
}

// maxSet is the most text that the status takes of a GTID set. One with many gaps or sources is longer, and a state that cannot be
// stored would end all decisions.
const maxSet = 65536

func storable(set gtid.Set) bool { return len(set.String()) <= maxSet }

// withWatermark notes what the open primary has executed, whenever something is stored anyway. Where that cannot be stored the older
// watermark stays, which only checks less.
func withWatermark(v View, d Decision) Decision {
	_, r, live := v.primary()
	s, _ := r.Server.Get()
	sets, known := r.GTID.Get()
	if d.Persist != nil && d.Persist.Epoch == v.HA.Epoch && live && applied(r) && s.Open && known {
		if next := d.Persist.Watermark.Union(v.onAll(d.Persist.InSync, sets.Executed)); storable(next) {
			d.Persist.Watermark = next
		}
	}
	return d
}

// onAll returns the part of a set that each member is known to hold. Their reports may be older than the primary's: were more
// asked of them, one would seem to have lost what it received since.
func (v View) onAll(list []Member, set gtid.Set) gtid.Set {
	for _, m := range list {
		i, _ := v.instance(m.Name)
		if i.member() != m {
			return gtid.Set{}
		}
		set = set.Intersect(i.held())
	}
	return set
}

// withOverdue says that a step takes longer than it should, unless it ends now.
func withOverdue(v View, d Decision) Decision {
	if d.Persist != nil && d.Persist.Step != v.HA.Step {
		return d
	}
	if v.HA.Step != "" && !v.HA.StepDeadline.IsZero() && v.Now.After(v.HA.StepDeadline) {
		d.Because = append(slices.Clone(d.Because), "the step "+v.HA.Step+" is overdue")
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

// live returns what the instance said within the failure threshold.
func (i Instance) live() (Report, bool) {
	r, known := i.Report.Get()
	return r, known && i.Silence <= FailureThreshold
}

// incarnation returns the incarnation the instance last reported to hold complete data of; empty when unknown.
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

// member returns the instance as the member it is now.
func (i Instance) member() Member { return Member{Name: i.Name, Incarnation: i.incarnation()} }

// primary returns the instance of record, when it answers and still is the incarnation of record.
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

// silentBecause says why an instance does not answer, for people.
func (i Instance) silentBecause() string {
	if _, known := i.Report.Get(); known {
		return i.Name + " is silent"
	}
	return i.whyNoReport()
}

// whyNoReport says why an instance has not reported, for people.
func (i Instance) whyNoReport() string {
	switch {
	case i.Obstacle != "":
		return fmt.Sprintf("%s has not reported: %s", i.Name, i.Obstacle)
	case !i.Pod:
		return fmt.Sprintf("%s has not reported: its pod does not exist", i.Name)
	}
	return i.Name + " has not reported yet"
}
