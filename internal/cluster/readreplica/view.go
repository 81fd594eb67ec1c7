// SPDX-License-Identifier: Apache-2.0

package readreplica

import (
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

// View is the complete input of a decision.
type View struct {
	Now time.Time
	// Desired is the number of read replicas that should exist.
	Desired int
	// Drain is how long a removed read replica keeps its connections. MaxLag is spec.replication.maxLag.
	Drain, MaxLag time.Duration
	// KeepErrant is true if errantPolicy is Manual.
	KeepErrant bool
	// Stopped names an operation that stops all instances.
	Stopped string
	// Open is true if the primary reports that it accepts writes. No data is deleted otherwise.
	Open bool
	// MemberBusy is true if a member is being repaired or restarted, and so may need or interrupt a donor.
	MemberBusy bool
	// MemberNeedsNode is true if a member cannot be scheduled and may not share a node with a read replica.
	MemberNeedsNode bool
	// Unschedulable has the creation time of each member's pod that cannot be scheduled.
	Unschedulable []time.Time
	Update        Update
	Primary       Member
	// Members lists the replicas that are in sync or are about to be.
	Members []Member
	// Replicas has an entry for each possible ordinal.
	Replicas []Replica
}

// Member is a member of the cluster, as a possible donor.
type Member struct {
	Name string
	// Version is that of its mysqld, or zero if it is unknown.
	Version version.MySQL
	// MayDonate is true if it is Ready, is not a donor already, and holds everything that the primary has purged.
	MayDonate bool
	// SpaceLow is true if relay logs would fill its volume during a clone.
	SpaceLow bool
}

// Replica is the observed state of one read replica.
type Replica struct {
	Name string
	// Stored is its entry in status.readReplicas, or the zero value.
	Stored mysqlv1.ReadReplicaStatus
	// Blocker explains why its pod may not be created yet.
	Blocker             string
	Pod                 Pod
	PVC, PVCTerminating bool
	// Retained is the reason that its PVC is marked with; see WhyRetained.
	Retained string
	// Report is nil unless its manager has reported recently. Silence is the time since the last report, or since the
	// operator began to wait for one.
	Report  *Report
	Silence time.Duration
	// Advancing is true if its recovery, its catch-up or the resize of its buffer pool makes progress.
	Advancing bool
}

// Pod is the state of a read replica's pod. The zero value means that there is none.
type Pod struct {
	Exists, Scheduled, Terminating bool
	ScheduledAt                    time.Time
	// Selected is true if the pod has the label that the -ro Service selects.
	Selected bool
	Revision string
	// Applying is true if a revision was only partly applied without a restart.
	Applying bool
	// OldManager is true if the pod must be recreated to get the instance manager that the members run.
	OldManager bool
	// Online is true if the pod can reach the target revision without a restart.
	Online bool
	// Failure is why the pod or one of its containers cannot start.
	Failure string
	// CrashLooping is true if mysqld or its container keeps exiting, even if it is Ready at the moment.
	CrashLooping bool
}

// Report is what a read replica's manager has reported.
type Report struct {
	// Server is the version of mysqld, and Data that of the data directory. Each is zero if it is unknown.
	Server, Data version.MySQL
	// Empty is true if it waits for a clone, and Down if mysqld has exited or may not start.
	Empty, Cloning, Down, Ready, Donating bool
	// MayDonate and SpaceLow are as for a Member.
	MayDonate, SpaceLow bool
	// Initialized is true if it has complete data.
	Initialized bool
	// Unusable explains why the volume cannot be cloned over, and must be replaced.
	Unusable string
	// OnlyCopy names the discarded transactions that only its volume holds, or is empty.
	OnlyCopy string
	// Ordered is true if it has stored a command of the current HA state, and Source is the source in that command.
	Ordered bool
	Source  string
	// Errant is true if it has transactions that the current primary lacks.
	Errant bool
	// Differs explains that its rows are not the primary's, or is empty. Repair is true if it is to be re-cloned for that.
	Differs string
	Repair  bool
	// Broken explains why it cannot replicate from the current primary any more.
	Broken string
	// Lag is negative if it is unknown.
	Lag time.Duration
	// LagCause is what its applier is doing, if it lags and that is known.
	LagCause string
	// Why is the manager's own explanation of its state.
	Why string
}

// Action is what to do with one read replica.
type Action string

// The actions.
const (
	// ActionNone means that there is nothing to do.
	ActionNone Action = ""
	// ActionCreatePVC creates its PVC, with room for the current data.
	ActionCreatePVC Action = "CreatePVC"
	// ActionClone copies the data of Decision.From, replacing any data that it has.
	ActionClone Action = "Clone"
	// ActionFollow makes it replicate from Decision.From, or from no source if that is empty.
	ActionFollow Action = "Follow"
	// ActionUpgrade lets mysqld upgrade the data to its series.
	ActionUpgrade Action = "Upgrade"
	// ActionDiscard deletes data that its mysqld cannot open.
	ActionDiscard Action = "Discard"
	// ActionApply applies the target revision without a restart.
	ActionApply Action = "Apply"
	// ActionDeletePod deletes its pod, which the StatefulSet recreates.
	ActionDeletePod Action = "DeletePod"
	// ActionDeletePVC deletes its PVC.
	ActionDeletePVC Action = "DeletePVC"
)

// Decision is the next status and action of one read replica.
type Decision struct {
	mysqlv1.ReadReplicaStatus
	Action Action
	From   string
}

// Plan is the result of Next.
type Plan struct {
	// Pods is the replica count of the StatefulSet.
	Pods int32
	// Decisions has an entry for each read replica that exists or should, by ordinal.
	Decisions []Decision
}

// Statuses returns the value of status.readReplicas.
func (p Plan) Statuses() []mysqlv1.ReadReplicaStatus {
	var out []mysqlv1.ReadReplicaStatus
	for _, d := range p.Decisions {
		out = append(out, d.ReadReplicaStatus)
	}
	return out
}
