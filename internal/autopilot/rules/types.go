// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"strconv"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
)

// Job names what an action changes. The values are those of the API.
type Job string

// The jobs. Their values are a count, millicores, bytes of memory and bytes of redo log. Placement has none.
const (
	ReadReplicas Job = "ReadReplicas"
	CPU          Job = "CPU"
	Memory       Job = "Memory"
	Tuning       Job = "Tuning"
	Placement    Job = "Placement"
)

// Jobs returns the jobs, most urgent first. A slow disk or a small buffer pool also raises the load, so they come
// before the jobs that react to load.
func Jobs() []Job { return []Job{Placement, Memory, CPU, ReadReplicas, Tuning} }

// Reason names the rule behind a change or a recommendation.
type Reason string

// Reasons for changes.
const (
	HighReadLoad     Reason = "HighReadLoad"
	LowReadLoad      Reason = "LowReadLoad"
	HighCPUUse       Reason = "HighCPUUse"
	LowCPUUse        Reason = "LowCPUUse"
	DailyPeak        Reason = "DailyPeak"
	PoolTrial        Reason = "BufferPoolTrial"
	PoolRestored     Reason = "BufferPoolRestored"
	BufferPoolMisses Reason = "BufferPoolMisses"
	BufferPoolUnused Reason = "BufferPoolUnused"
	OutOfMemory      Reason = "OutOfMemory"
	RedoLogFull      Reason = "RedoLogFull"
	RedoLogUnused    Reason = "RedoLogUnused"
	PrimaryDiskSlow  Reason = "PrimaryDiskSlow"
)

// Reasons that only recommendations have.
const (
	AllDisksSlow   Reason = "AllDisksSlow"
	ChangeReverted Reason = "ChangeReverted"
	ChangeFailed   Reason = "ChangeFailed"
	NotApplied     Reason = "NotApplied"
)

// IsReduction reports whether the rule takes capacity away.
func (r Reason) IsReduction() bool {
	return r == LowReadLoad || r == LowCPUUse || r == BufferPoolUnused || r == PoolTrial || r == RedoLogUnused
}

// Policy is what the spec permits.
type Policy struct {
	Window time.Duration
	// Off suppresses recommendations, and Auto lets the permitted jobs act.
	Off, Auto bool
	Bounds    map[Job]Bounds
	// CPURequest is the CPU request in cores while the CPU job is at its floor, or 0 if there is none.
	CPURequest float64
	// PoolFixed is true if the user has set the size of the buffer pool, so that more memory does not enlarge it.
	PoolFixed bool
}

// Bounds is the range of one job's value.
type Bounds struct {
	// Floor is the value of the spec. Max is the configured maximum if Permitted is true, and otherwise the largest value
	// that may be recommended.
	Floor, Max int64
	// Permitted is true if the job's block is present.
	Permitted bool
}

// Cluster is what is known about a cluster now.
type Cluster struct {
	Instances []Instance
	// Busy says that the cluster is not Ready or which operation is under way, and is otherwise empty.
	Busy string
	// Cloning is true while an instance is the donor or the recipient of a clone or a backup.
	Cloning bool
	// PrimarySince is when the primary last changed.
	PrimarySince time.Time
	// Pods tells how far the pods have received the applied values.
	Pods Progress
	// Action tells how far the current action has been carried out, or its revert.
	Action Progress
}

// Instance is a member or a read replica.
type Instance struct {
	Name, Node string
	Primary    bool
	// InSync is true for a member that is Ready and in the in-sync set.
	InSync bool
	// ServesReads is true while the instance is behind the -ro Service, which implies that it is within maxLag.
	ServesReads bool
	// Newest marks the read replica with the highest wanted ordinal.
	Newest bool
	// OutOfMemoryAt is the time of the last out-of-memory kill, or zero.
	OutOfMemoryAt time.Time
	// SpareBytes is how much the volume can take before it is almost full.
	SpareBytes         int64
	Samples, Summaries []signals.Sample
	Outlook            signals.Outlook
}

// Progress is the state of carrying out a change. The zero value means that it is complete.
type Progress struct {
	// Pending says what the change is waiting for.
	Pending string
	// Obstacle says why it will not complete.
	Obstacle string
}

// Phase is the stage of an action. The values are those of the API.
type Phase string

// The phases of an action.
const (
	Applying  Phase = "Applying"
	Verifying Phase = "Verifying"
	Reverting Phase = "Reverting"
)

// Result is the outcome of an action. The values are those of the API.
type Result string

// The results of an action.
const (
	Kept         Result = "Kept"
	Reverted     Result = "Reverted"
	Inconclusive Result = "Inconclusive"
	Failed       Result = "Failed"
)

// Change is a change of one job's value, or of the primary.
type Change struct {
	Job      Job
	Reason   Reason
	From, To int64
	// Source and Target are the old and the new primary of a Placement.
	Source, Target string
	Evidence       string
	Start          time.Time
	// Message is the result of the verification, or the cause of the revert.
	Message string
}

// Measurement is what a verification compares with. Each job defines its own traffic and cost.
type Measurement struct {
	Instance      string
	Traffic, Cost float64
}

// Action is a change in progress.
type Action struct {
	Change

	Phase    Phase
	Before   Measurement
	Deadline time.Time
}

// Record is a finished action.
type Record struct {
	Change

	Result Result
	Time   time.Time
}

// State is what the autopilot stores between decisions.
//
//nolint:recvcheck // only this package changes it
type State struct {
	// Applied holds the values that are above their floor.
	Applied map[Job]int64
	// Headroom is the part of the memory that was added after out-of-memory kills.
	Headroom int64
	// OnTrial is the part of the memory that the buffer pool does without, until the limit is lowered.
	OnTrial       int64
	Action        *Action
	CooldownUntil map[Job]time.Time
	// LastAction is when each job last finished an action, and Last is that action if it is still in the history.
	LastAction map[Job]time.Time
	Last       map[Job]Record
	// Recommended holds the reasons of the stored recommendations.
	Recommended []Reason
}

// Value returns a job's effective value.
func (s State) Value(p Policy, job Job) int64 { return max(s.Applied[job], p.Bounds[job].Floor) }

// Recommendation is a change that the autopilot does not make itself.
type Recommendation struct {
	Job               Job
	Reason            Reason
	Message, Evidence string
	// To is the recommended value, or 0. It is for the job's maximum if RaiseBound is true, and otherwise for the spec.
	To         int64
	RaiseBound bool
	// Target is the recommended primary.
	Target string
}

// Decision is the result of Propose.
type Decision struct {
	// State must be stored before anything is done about it.
	State State
	// Finished is the action that ended with this decision, or nil.
	Finished *Record
	// Started is true if State.Action is new, and Reverting if it has begun to be undone.
	Started, Reverting bool
	Recommendations    []Recommendation
	// AtBound lists the jobs that need to act but have used up what they are permitted.
	AtBound []Job
}

const (
	miB        = int64(1) << 20
	milli      = 1000
	percentage = 100
)

// Format writes a job's value as a Kubernetes quantity.
func (j Job) Format(value int64) string {
	switch {
	case j == CPU:
		return strconv.FormatInt(value, 10) + "m"
	case j != ReadReplicas && value%miB == 0:
		return strconv.FormatInt(value/miB, 10) + "Mi"
	}
	return strconv.FormatInt(value, 10)
}

// ParseValue reads a result of Job.Format. It returns 0 for any other text.
func ParseValue(text string) int64 {
	unit := int64(1)
	if number, found := strings.CutSuffix(text, "Mi"); found {
		text, unit = number, miB
	}
	value, _ := strconv.ParseInt(strings.TrimSuffix(text, "m"), 10, 64)
	return value * unit
}

// Values returns the old and the new value as text.
func (c Change) Values() (from, to string) {
	if c.Job == Placement {
		return c.Source, c.Target
	}
	return c.Job.Format(c.From), c.Job.Format(c.To)
}
