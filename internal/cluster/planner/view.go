// SPDX-License-Identifier: Apache-2.0

package planner

import (
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// Known is a value that may not have been observed. Unknown is not false: nothing is decided from missing data alone.
type Known[T any] struct {
	value T
	ok    bool
}

// Of returns a known fact.
func Of[T any](value T) Known[T] { return Known[T]{value: value, ok: true} }

// Get returns the fact, and whether it is known.
func (k Known[T]) Get() (value T, known bool) { return k.value, k.ok }

// View is everything that Plan knows about one cluster at one instant.
type View struct {
	// Now is the time of this pass.
	Now  time.Time
	Spec Spec
	HA   HA
	// NewUID is a random cluster UID, used only if the decision bootstraps. It is passed in to keep Plan deterministic.
	NewUID string
	// Request is the user's latest request; the zero value means none.
	Request Request
	// Final is the whole outside history. It is known once the source accepts no more writes and following is to end.
	Final Known[gtid.Set]
	// Standby is true while the cluster is a site that must not accept writes. Final is then unknown.
	Standby bool
	// UnreachableNode names a node that Kubernetes cannot reach, or is empty. It is set only while a request accepts data
	// loss.
	UnreachableNode string
	// Instances are those in the spec and any other for which a PVC or pod exists, sorted by ordinal.
	Instances []Instance
}

// Spec is the part of the cluster's spec that the planner uses.
type Spec struct {
	Replicas  int
	MinInSync int // with the default applied
	Database  string
	Owner     string

	// Preferred is dataDurability: Preferred. Writes continue with fewer than MinInSync instances, down to one.
	Preferred bool
	// FailoverDelay is how long a primary may be down before a failover; 0 means no delay.
	FailoverDelay time.Duration
	// MaxCatchUp is how long a new primary should need at most to apply its backlog; 0 means no bound.
	MaxCatchUp time.Duration
	// MaxAckDelay is how long a commit may wait for a connected member; 0 means no limit.
	MaxAckDelay time.Duration
	// SwitchoverTimeout is how long a switchover may block clients; 0 means the default.
	SwitchoverTimeout time.Duration
	// KeepErrant is errantPolicy: Manual. Errant transactions are never rewound or overwritten by a clone.
	KeepErrant bool
	// Follow makes a new cluster follow an outside history. It has no effect on existing data.
	Follow bool
}

// Request is a promotion request from the user. It is answered once, whether or not it succeeds; HA.Answered then
// holds its ID. The caller must omit a request that was made for another object, so that one copied with a manifest
// does not accept data loss a second time.
type Request struct {
	ID string
	// Promote is the instance to promote.
	Promote string
	// Force terminates the commits that keep the old primary from closing. With AcceptDataLoss, it is the user's
	// confirmation that an unreachable old primary is not running.
	Force bool
	// AcceptDataLoss promotes even if missing instances may hold acknowledged writes.
	AcceptDataLoss bool
}

// HA is the persisted state, written only by compare-and-swap. Its fields are named as in status.ha.
type HA struct {
	ClusterUID    string
	Bootstrapping string
	Bootstrapped  bool
	Epoch         int64
	Revision      int64
	Primary       string
	// InSync is the in-sync set: every member holds every acknowledged write.
	InSync []Member
	// Joining are the replicas that the primary waits for but that are not in sync yet. The list of an open primary is
	// exactly InSync plus Joining. If it were derived from one operator's view, another operator with an older view could
	// remove a member that already counts.
	Joining      []Member
	MinInSync    int
	Opened       bool
	Step         string
	StepDeadline time.Time
	// Target is the instance that a running switchover promotes.
	Target string
	// RestUntil is the end of the cooldown that postpones some primary changes.
	RestUntil time.Time
	// RestCause determines which changes are postponed.
	RestCause RestCause
	// Aborts counts the recent automatic switchovers in which the primary could not close.
	Aborts int32
	// Resting are the rejoin cooldowns of instances that were removed for being slow.
	Resting []Rest
	// Reprovision is the only incarnation that a clone may overwrite now.
	Reprovision Member
	// Discarded are errant transactions that are removed from any instance that has them.
	Discarded gtid.Set
	// Watermark is a set that the open primary had executed. A member that lacks part of it has lost acknowledged writes.
	Watermark gtid.Set
	// Kept are the instances that were passed over when data loss was accepted. They may hold the only copy of
	// acknowledged writes, so only the user may replace their data. Incarnation "*" matches any incarnation.
	Kept []Member
	// Answered is the ID of the last request that was carried out, refused or aborted.
	Answered string
	// Following is true while the open primary applies an outside history instead of accepting writes.
	Following bool
}

// lists reports whether an open primary waits for the member, or is about to.
func (h HA) lists(m Member) bool {
	return slices.Contains(h.InSync, m) || slices.Contains(h.Joining, m)
}

// ChangesPrimary reports whether the primary is being changed or has not opened yet.
func (h HA) ChangesPrimary() bool {
	return h.Bootstrapped && (!h.Opened || h.Step == stepElect || h.Step == stepSwitchover)
}

// Adopts reports whether the state is the result of an adoption after that epoch.
func (h HA) Adopts(after int64) bool { return h.Step == stepAdopt && h.Epoch > after }

// pauseGrace is how long after its deadline a step still counts as in progress.
const pauseGrace = 5 * time.Second

// ChangeEndsSoon reports whether a primary change is in progress that will complete or abort within moments. Clients
// are blocked until then.
func (h HA) ChangeEndsSoon(now time.Time) bool {
	return slices.Contains([]string{stepElect, stepPromote, stepSwitchover}, h.Step) && now.Before(h.StepDeadline.Add(pauseGrace))
}

// member returns the in-sync member of that name.
func (h HA) member(name string) (Member, bool) {
	i := slices.IndexFunc(h.InSync, func(m Member) bool { return m.Name == name })
	if i < 0 {
		return Member{}, false
	}
	return h.InSync[i], true
}

// requiredCopies returns how many instances must hold each write.
func (s Spec) requiredCopies() int {
	if s.Preferred {
		return 1
	}
	return s.MinInSync
}

// silenceTimeout returns how long the primary must be unreachable before that counts as a witness.
func (s Spec) silenceTimeout() time.Duration { return max(FailureThreshold, s.FailoverDelay) }

// Rest is the rejoin cooldown of one instance.
type Rest struct {
	Instance string
	Until    time.Time
}

// Member is one incarnation of an instance.
type Member struct {
	Name        string
	Incarnation string
}

// Clone returns a deep copy.
func (h HA) Clone() HA {
	h.InSync, h.Joining = slices.Clone(h.InSync), slices.Clone(h.Joining)
	h.Resting, h.Kept = slices.Clone(h.Resting), slices.Clone(h.Kept)
	return h
}

// Instance is what is known of one instance.
type Instance struct {
	Name    string
	Ordinal int
	// PVC and Pod are true if these objects exist. Deleting is true if the pod is terminating.
	PVC, Pod, Deleting bool
	// Unbound is true if the PVC was never bound to a volume and so cannot hold data.
	Unbound bool
	// StartupFailure is the kubelet's or scheduler's message on why the pod cannot report (image pull, scheduling, crash
	// loop). It is empty if no failure is known.
	StartupFailure string
	// Report is the latest snapshot from the instance's state stream. It is unknown if the current pod has sent none.
	Report Known[Report]
	// Silence is the time since the last message on the stream, or since the operator started watching if there was none.
	Silence time.Duration
	// Recreated is true if the pod was created while the operator was watching and has not reported yet.
	Recreated bool
	// Leaving is true if the instance will be stopped soon: its node is cordoned or drained, or has not seen the pod's
	// deletion.
	Leaving bool
	// Outdated is true for a primary whose role a rolling update waits to move. If writes need every instance, Leaving is
	// not set, and the update requests the target that SwitchoverTarget returns.
	Outdated bool
	// FenceWanted is true while the user requests that the instance be stopped.
	FenceWanted bool
	// Gone is true if mysqld cannot be running: the pod does not exist and its volume is detached, or the node is marked
	// out of service.
	Gone bool
	// LastResort is true if an equally good candidate should become the primary instead.
	LastResort bool
	// Withheld is why a switchover may choose it only for a terminating primary or by force, or is empty.
	Withheld string
	// Differs is true if its rows are known to differ from the primary's, and Repair if it is to be re-cloned for that.
	Differs, Repair bool
	// CloneGroup is equal for instances that can be cloned from each other. Empty matches every group.
	CloneGroup string
}

// State mirrors wire.State.
type State string

// The states of an instance; see wire.State.
const (
	StateEmpty        State = "Empty"
	StateInitializing State = "Initializing"
	StateCloning      State = "Cloning"
	StateOffline      State = "Offline"
	StateStarting     State = "Starting"
	StateRunning      State = "Running"
	StateStopping     State = "Stopping"
	StateDown         State = "Down"
	StateFenced       State = "Fenced"
	StateQuarantined  State = "Quarantined"
)

// Role is the role that an instance is ordered to take.
type Role string

// Roles.
const (
	RoleNone    Role = ""
	RolePrimary Role = "Primary"
	RoleReplica Role = "Replica"
	RoleFenced  Role = "Fenced"
)

// Report is the state that an instance reports.
type Report struct {
	State   State
	Why     string
	Marker  Known[Marker]
	GTID    Known[GTIDs]
	Offline bool // GTID comes from an offline scan
	Server  Known[Server]
	Intact  bool
	// AppliedEpoch and AppliedRevision identify the stored order once it is fully in effect, and are 0 until then.
	AppliedEpoch, AppliedRevision  int64
	Ready, StopRequested, Donating bool
	// BackupLease is true if the instance is Donating to a backup, which a clone pre-empts.
	BackupLease bool
	// DonorSpaceLow is true if relay logs are filling the volume of a donor, or have recently ended a clone from it.
	DonorSpaceLow bool

	// Errant is what the instance holds and its source lacks. It is unknown until the instance has compared the sets. It
	// does so before it attaches, and periodically afterwards, to detect direct writes to a replica. It reads its own
	// sets before the source's, so that a transaction in flight is not mistaken for errant. A former primary compares
	// before it starts mysqld, which would commit its binlog tail.
	Errant Known[gtid.Set]
	// CannotRewind is why the errant transactions cannot be rewound. It is empty if no reason is known.
	CannotRewind string
	// DownFor is how long mysqld has not served, by the manager's clock; 0 while it does.
	DownFor time.Duration
	// Hang describes a server that is running but makes no progress.
	Hang Hang
	// CatchUp is the estimated time to apply what it has received. Releases before 0.5.0 send none.
	CatchUp Known[time.Duration]
	// Blocked is true if its applier waits for a client's lock. Releases before 0.6.0 never report that.
	Blocked bool
	// LongWrite is zero for a replica, and for releases before 0.6.0.
	LongWrite LongWrite
	// Moving is how long the routers have taken to move their sessions away from a closing primary, in whole seconds.
	Moving time.Duration
}

// LongWrite describes the statements on a primary that a switchover would have to wait for.
type LongWrite struct {
	// Running is the age of the oldest one that is running.
	Running time.Duration
	// Ended is the duration of one that has recently ended, and Executed a set that contains it.
	Ended    time.Duration
	Executed gtid.Set
}

// HangKind is the symptom of a hang.
type HangKind string

// The kinds of hangs. Reaching max_connections is not a hang.
const (
	HangNone HangKind = ""
	// HangProbe: a persistent connection gets no response.
	HangProbe HangKind = "Probe"
	// HangCommit: commits wait although every member is connected or could be (HA rule B1).
	HangCommit HangKind = "Commit"
	// HangDisk: writes to the volume do not return, or fail.
	HangDisk HangKind = "Disk"
	// HangFull: the volume is full.
	HangFull HangKind = "Full"
	// HangEngine: the storage engine reports a long semaphore wait.
	HangEngine HangKind = "Engine"
)

// OfDisk reports whether the disk is the cause of the hang.
func (k HangKind) OfDisk() bool { return k == HangDisk || k == HangFull }

// mayRecur reports whether the next primary may hang for the same reason.
func (k HangKind) mayRecur() bool { return k == HangCommit || k == HangFull }

// Hang is a hang and how long it has lasted.
type Hang struct {
	Kind HangKind
	For  time.Duration
	Why  string
}

// Marker is what an instance has stored durably.
type Marker struct {
	ClusterUID  string
	Incarnation string
	Epoch       int64
	Revision    int64
	Primary     string
	Role        Role
	InSync      []Member
	MinInSync   int
	Members     []Member
	WaitFor     int
	Open        bool
	Drain       bool
	Acking      bool
	Source      string
	Initialized bool
	Following   bool
	// SkippedTransactions is true if the instance has GTIDs whose changes are missing.
	SkippedTransactions bool
}

// GTIDs are the sets of an instance.
type GTIDs struct {
	Executed, Received, Owned, Purged gtid.Set
}

// Held returns what the instance has, applied or not.
func (g GTIDs) Held() gtid.Set { return g.Executed.Union(g.Received) }

// PeerStatus is what the primary learned by polling its members, some of which the operator may be unable to reach.
type PeerStatus struct {
	// Lacking are the members that did not respond or lacked the waiting transactions.
	Lacking []string
	// BarrierHeld is true if all members responded and hold the barrier.
	BarrierHeld bool
}

// Server is the state of the running mysqld.
type Server struct {
	StartID string
	// UpFor is how long it has been responding; 0 means unknown.
	UpFor         time.Duration
	ServerUUID    string
	SourceEnabled bool
	WaitFor       int
	WaitSessions  int
	Open          bool
	// Barrier is executed ∪ owned, read once after the applied member list took effect.
	Barrier gtid.Set
	// PeerStatus is unknown until the primary has polled its members, which it does when commits wait.
	PeerStatus        Known[PeerStatus]
	ReplicaEnabled    bool
	ReplicaStatus     bool
	ReceiverConnected bool
	ApplierRunning    bool
	ApplierError      string
	ReceiverError     string
	NeedsClone        bool
	// ConnectedReplicas are the instances whose own replication account has a binlog dump thread here, sorted.
	ConnectedReplicas []string
	// OldestWait is how long the oldest waiting commit has waited; 0 while none waits.
	OldestWait time.Duration
	// Closed is true if nothing can be committed: the server is read-only for all accounts, and no commit is waiting.
	Closed bool
	// ReceiverDown is how long the receiver has not been connected; 0 while it is.
	ReceiverDown time.Duration
	// ReceiverIsNew is true for a limited time after a receiver that does not acknowledge has connected.
	ReceiverIsNew bool
	// LoadingBufferPool is true for a limited time while a restarted server reloads its cache.
	LoadingBufferPool bool
	// Lag is the age of the transaction that a replica is applying; 0 if it has applied everything it received.
	Lag Known[time.Duration]
}
