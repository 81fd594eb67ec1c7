// SPDX-License-Identifier: Apache-2.0

package planner

import (
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/gtid"
)

// Known is a fact that may not have been observed. Unknown is not false: nothing is decided from silence alone.
type Known[T any] struct {
	value T
	ok    bool
}

// Of returns a known fact.
func Of[T any](value T) Known[T] { return Known[T]{value: value, ok: true} }

// Get returns the fact, and whether it is known.
func (k Known[T]) Get() (value T, known bool) { return k.value, k.ok }

// View is all that Plan may know about one cluster at one instant.
type View struct {
	// Now is the one "now" of this pass.
	Now  time.Time
	Spec Spec
	HA   HA
	// NewUID is a fresh random cluster UID, used only if the decision bootstraps: randomness comes in as a value.
	NewUID string
	// Request is what a person asked for last; the zero value: nothing.
	Request Request
	// CutOff names a node that Kubernetes does not hear; empty when it hears all. It is looked for only while a person accepts the loss of data.
	CutOff string
	// Instances are those that the spec asks for and every other one of which a PVC or pod exists, by ordinal.
	Instances []Instance
}

// Spec is what the planner needs of the user's wish.
type Spec struct {
	Replicas  int
	MinInSync int // in force: the default is resolved
	Database  string
	Owner     string

	// Preferred is dataDurability: Preferred: writes go on with fewer than MinInSync instances, down to one.
	Preferred bool
	// FailoverDelay is how long a primary may be down before another takes over; 0: at once.
	FailoverDelay time.Duration
	// MaxAckDelay is how long a commit may wait for a member that is connected; 0: for ever.
	MaxAckDelay time.Duration
	// SwitchoverTimeout bounds how long clients are kept out for a planned change; 0: the default.
	SwitchoverTimeout time.Duration
	// KeepErrant is errantPolicy: Manual: data that the primary lacks is never cut or cloned over.
	KeepErrant bool
}

// Request is what a person asked for. It is answered once, done or not: HA.Answered then has its ID. Whoever builds the
// View leaves out a request that was made for another object: one that was copied with a manifest must not accept the
// loss of data a second time.
type Request struct {
	ID string
	// Promote is the instance that is to be primary.
	Promote string
	// Force ends commits that keep the old primary from closing. With AcceptDataLoss it is the person's word that an old
	// primary which nobody hears does not run.
	Force bool
	// AcceptDataLoss promotes although acknowledged writes may be on instances that are missing.
	AcceptDataLoss bool
}

// HA is the persisted state (status.ha), written only by compare-and-swap.
type HA struct {
	ClusterUID    string
	Bootstrapping string
	Bootstrapped  bool
	Epoch         int64
	Revision      int64
	Primary       string
	// InSync is the set of which every member holds every acknowledged write.
	InSync []Member
	// Joining are replicas that the primary is to wait for, and that do not count yet. The list of an open primary is
	// InSync and Joining, no more and no less: were it drawn from what one operator sees, another with an older view
	// could take a member off it after it had been counted.
	Joining      []Member
	MinInSync    int
	Opened       bool
	Step         string
	StepDeadline time.Time
	// Target is whom a switchover under way makes the primary.
	Target string
	// RestUntil is until when some changes of the primary are not begun.
	RestUntil time.Time
	// RestCause says which.
	RestCause RestCause
	// Resting are instances that were left out for being slow, and may not join before a time.
	Resting []Rest
	// Reprovision is the one incarnation that may be replaced by a clone now.
	Reprovision Member
	// Discarded are transactions that nobody was told are committed, and that are cut where they are found.
	Discarded gtid.Set
	// Watermark is a set that the open primary had executed: whoever lacks some of it has lost acknowledged writes.
	Watermark gtid.Set
	// Kept are instances that were passed over when a loss of data was accepted. They may hold acknowledged writes that nobody else
	// has, so only a person may replace their data. Incarnation "*" is any: it was not known.
	Kept []Member
	// Answered is the ID of the last request that was carried out or given up.
	Answered string
}

// lists tells that an open primary waits for the member, or is about to.
func (h HA) lists(m Member) bool {
	return slices.Contains(h.InSync, m) || slices.Contains(h.Joining, m)
}

// ChangesPrimary tells that another primary is being made, or that the present one has not opened yet.
func (h HA) ChangesPrimary() bool {
	return h.Bootstrapped && (!h.Opened || h.Step == stepElect || h.Step == stepSwitchover)
}

// pauseGrace is how long after its deadline a step may take to end.
const pauseGrace = 5 * time.Second

// Ends tells that a change of the primary is under way that ends within moments, one way or the other. Clients are kept out until then.
func (h HA) Ends(now time.Time) bool {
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

// bound is how many instances must hold each write.
func (s Spec) bound() int {
	if s.Preferred {
		return 1
	}
	return s.MinInSync
}

// silence is how long nobody must have heard a primary until that means anything.
func (s Spec) silence() time.Duration { return max(FailureThreshold, s.FailoverDelay) }

// Rest keeps an instance from joining for a while.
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
	// PVC and Pod tell whether these objects exist; Deleting that the pod is going.
	PVC, Pod, Deleting bool
	// Unbound tells that the PVC was never bound to a volume, and so cannot hold data.
	Unbound bool
	// Obstacle says why the pod cannot report (image pull, scheduling, crash loop), in the kubelet's or the
	// scheduler's words; empty when nothing is known to be wrong.
	Obstacle string
	// Report is the newest snapshot of the instance's state stream; unknown when there is none from the pod
	// that exists now.
	Report Known[Report]
	// Silence is the time since the stream said anything; when it never did, since somebody began to listen.
	Silence time.Duration
	// Recreated tells that the pod took the place of another, or of none, while somebody watched, and has said nothing yet.
	Recreated bool
	// Leaving tells that the instance is to go soon, by somebody's will: its node is cordoned or drained, or does not hear that the pod was deleted.
	Leaving bool
	// FenceWanted tells that a person wants it stopped, until the same says otherwise.
	FenceWanted bool
	// Gone is proof that its mysqld cannot be running: the pod does not exist and its volume is attached nowhere, or the
	// node was declared out of service.
	Gone bool
}

// State mirrors wire.State.
type State string

// States of an instance, as wire.State explains them.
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

// Role is what an instance is to be.
type Role string

// Roles.
const (
	RoleNone    Role = ""
	RolePrimary Role = "Primary"
	RoleReplica Role = "Replica"
	RoleFenced  Role = "Fenced"
)

// Report is what an instance says of itself.
type Report struct {
	State   State
	Why     string
	Marker  Known[Marker]
	GTID    Known[GTIDs]
	Offline bool // GTID comes from an offline scan
	Server  Known[Server]
	Intact  bool
	// Applied is the (epoch, revision) of the stored order once it is fully in effect in the running mysqld, else 0.
	AppliedEpoch, AppliedRevision int64
	Ready, StopRequested, Lending bool

	// Errant is what the instance holds and the source of its stored order lacks; unknown until it has asked, which it does
	// before it attaches, and now and then while it follows: somebody may write to it behind everybody's back. It reads
	// its own sets first and asks the source afterwards, so that nothing on its way is taken for errant. An instance that
	// was primary asks before it starts mysqld, which would commit its tail.
	Errant Known[gtid.Set]
	// CannotRewind says why the errant transactions cannot be cut; empty while it is not known to be so.
	CannotRewind string
	// DownFor is how long mysqld has not served, by the manager's clock; 0 while it does.
	DownFor time.Duration
	// Hang is a server that runs and gets nothing done.
	Hang Hang
}

// HangKind is what a hanging server does not do.
type HangKind string

// Kinds of hangs. Too many connections is none of them.
const (
	HangNone HangKind = ""
	// HangProbe: a standing connection gets no answer.
	HangProbe HangKind = "Probe"
	// HangCommit: commits wait, although every member is connected or could be (ha-rules B1).
	HangCommit HangKind = "Commit"
	// HangDisk: writes to the volume do not return, or fail.
	HangDisk HangKind = "Disk"
	// HangFull: the volume has no room.
	HangFull HangKind = "Full"
	// HangEngine: the storage engine reports a long semaphore wait.
	HangEngine HangKind = "Engine"
)

// OfDisk tells that the disk is why nothing gets done.
func (k HangKind) OfDisk() bool { return k == HangDisk || k == HangFull }

// mayRecur tells that the next primary may hang in the same way, for the same reason.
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
	// Hollow tells that changes are missing although their GTIDs are there.
	Hollow bool
}

// GTIDs are the sets of an instance.
type GTIDs struct {
	Executed, Received, Owned, Purged gtid.Set
}

// Held returns what the instance has, applied or not.
func (g GTIDs) Held() gtid.Set { return g.Executed.Union(g.Received) }

// Hearsay is what the members of its list told a primary itself: the operator may not hear one of them.
type Hearsay struct {
	// Lacking are those that did not answer, or lacked what was waiting.
	Lacking []string
	// BarrierHeld tells that all answered, and hold the barrier.
	BarrierHeld bool
}

// Server is what the running mysqld says.
type Server struct {
	StartID string
	// UpFor is how long it has answered; 0: unknown.
	UpFor         time.Duration
	ServerUUID    string
	SourceEnabled bool
	WaitFor       int
	WaitSessions  int
	Open          bool
	// Barrier is executed ∪ owned, read once after the applied member list took effect.
	Barrier gtid.Set
	// Hearsay is what the other members of the list told a primary whose commits wait; unknown while it has not asked them.
	Hearsay           Known[Hearsay]
	ReplicaEnabled    bool
	ReplicaStatus     bool
	ReceiverConnected bool
	ApplierRunning    bool
	ApplierError      string
	ReceiverError     string
	NeedsClone        bool
	// Followers are the instances whose own replication account has a dump thread here, sorted.
	Followers []string
	// OldestWait is how long the oldest waiting commit has waited; 0 while none waits.
	OldestWait time.Duration
	// Closed tells that nothing can be committed any more: read-only to everybody, and no commit waits.
	Closed bool
	// ReceiverDown is how long the receiver has not been connected; 0 while it is.
	ReceiverDown time.Duration
	// Lag is how old the transaction is that a replica applies; 0 when it has applied all that it received.
	Lag Known[time.Duration]
}
