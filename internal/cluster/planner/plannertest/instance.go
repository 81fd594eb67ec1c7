// SPDX-License-Identifier: Apache-2.0

package plannertest

import (
	"strconv"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
)

// Instance is one pod: its objects in Kubernetes, its node, its volume, its manager, and a mysqld while one runs.
type Instance struct {
	Name    string
	Ordinal int
	// Unbound, StartupFailure, Leaving and FenceWanted are as in planner.Instance.
	Unbound        bool
	StartupFailure string
	Leaving        bool
	FenceWanted    bool
	// differing is the incarnation whose rows differ from the primary's, and repairFrom the primary that it may be
	// re-cloned from.
	differing, repairFrom string
	// Behind is the lag of its applier.
	Behind time.Duration
	// PoolLoad is how long its mysqld loads the buffer pool after a start.
	PoolLoad time.Duration
	// NoEstimate is true for a manager of a release that reports no catch-up time.
	NoEstimate bool
	// Recovery is the extra start time of mysqld after an unclean stop.
	Recovery time.Duration

	w   *World
	end endpoint

	pvc, pod, deleting bool
	pods               int // number of pods with this name so far; reports of an earlier pod are ignored
	boot               int // the node's boot ID; also changes with each pod
	poweredOff         bool
	ghost              bool // still running, but replaced in Kubernetes

	disk *disk

	// up is true while the manager runs. life counts its starts, so that events of an earlier manager are dropped.
	up            bool
	life          int
	frozen        bool
	parked        []func() // events deferred while it is frozen
	alarm         alarm
	reportPending bool
	snapshot      int64

	server *server
	job    *job
	// confirmed is true if an order has named it the primary since its mysqld exited.
	confirmed bool
	// ordered is when its last role was ordered.
	ordered   time.Duration
	scanned   bool
	rewinding bool // mysqld does not start until the rewind is complete
	effect    int  // the stored order that is in effect, as disk.orders counts them
	// stopping is when the pod was asked to terminate, or 0.
	stopping          time.Duration
	downSince         time.Duration
	notBefore         time.Duration
	isolatedSince     time.Duration // since when a primary has reached no operator and missed a member, or 0
	closedByIsolation bool          // it closed because of that
	hang              planner.HangKind
	hangSince         time.Duration
	woke              time.Duration // when it last resumed after a freeze or hang
	errantCheck       errantCheck
	fenced            bool // as of the last pass, so a newer stored order is reported with the older state
	recipients        int  // number of running clones from it
	spaceLow          bool // relay logs fill its volume while it is a donor
}

// disk is what survives a restart.
type disk struct {
	history

	marker planner.Marker
	// orders counts the orders that were stored.
	orders int
	source int32 // its server_uuid
	boot   int   // the last boot ID at which it was known to be intact
	clean  bool
	// relayLogSuspect is true if it started after a node reset and has not caught up since. Neither a clean stop nor a
	// new role clears it.
	relayLogSuspect bool
	// wasPrimary is true if its mysqld has been a primary since it last replicated, so its log may have an unacknowledged
	// tail.
	wasPrimary bool
	// applierError is an error that only a clone fixes.
	applierError string
	// lostTransactions is true if a fault destroyed transactions. Only the invariant checks know this.
	lostTransactions bool
}

// member is the volume's present entry in a list of members.
func (i *Instance) member() planner.Member {
	return planner.Member{Name: i.Name, Incarnation: i.disk.marker.Incarnation}
}

func newInstance(w *World, ordinal int) *Instance {
	i := &Instance{
		Name: "c-" + strconv.Itoa(ordinal), Ordinal: ordinal, w: w, end: w.net.join(), pvc: true, disk: &disk{},
	}
	i.createPod()
	return i
}

func (i *Instance) where() endpoint { return i.end }

// later schedules an action of this manager.
func (i *Instance) later(after time.Duration, do func()) {
	life := i.life
	i.w.after(after, func() {
		i.awake(func() {
			if i.life == life {
				do()
			}
		})
	})
}

// awake runs do now, or when a frozen instance resumes: messages to a suspended process wait in its sockets.
func (i *Instance) awake(do func()) {
	if i.frozen {
		i.parked = append(i.parked, do)
		return
	}
	do()
}

// schedulePass schedules a pass of the manager, unless an earlier one is scheduled.
func (i *Instance) schedulePass(after time.Duration) {
	if !i.up {
		return
	}
	i.alarm.set(i.w.now, after, i.later, func() {
		if again := i.pass(); again > 0 {
			i.schedulePass(again)
		}
	})
}

const (
	// soon is the longest duration of one manager step.
	soon = 20 * time.Millisecond
	// poll is the interval at which a manager polls its peers.
	poll = 500 * time.Millisecond
)

func (w *World) soon() time.Duration { return w.between(time.Millisecond, soon) }

// pass takes one step towards the stored order. It returns the delay until the next pass; 0 means on the next event.
func (i *Instance) pass() time.Duration {
	m := &i.disk.marker
	i.fenced = m.Role == planner.RoleFenced
	switch {
	case i.stopping > 0:
		return i.stopStep()
	case i.job != nil || !m.Initialized || i.rewinding:
		return 0
	case m.Role == planner.RoleFenced:
		return i.fenceStep()
	case i.server == nil:
		return i.startStep()
	case i.server.frozen:
		return i.killStuck()
	case !i.server.up:
		return 0
	case m.Role == planner.RolePrimary:
		return i.server.primaryStep(m)
	case m.Role == planner.RoleReplica:
		return i.server.replicaStep(m)
	}
	return 0
}

// markApplied records that the stored order is in effect.
func (i *Instance) markApplied() {
	if i.effect != i.disk.orders {
		i.effect = i.disk.orders
		if i.server != nil {
			i.server.epoch = i.disk.marker.Epoch
		}
		i.changed()
	}
}

// changed sends a snapshot to the operators.
func (i *Instance) changed() {
	if i.reportPending || !i.up {
		return
	}
	i.reportPending = true
	i.later(i.w.between(0, 3*time.Millisecond), func() {
		i.reportPending = false
		for _, o := range i.w.Operators {
			o.sendSnapshot(i)
		}
	})
}

// linksChanged lets the instance notice that a link went down or up.
func (i *Instance) linksChanged() {
	if s := i.server; s != nil {
		s.linksChanged()
	}
	i.schedulePass(i.w.between(10*time.Millisecond, poll))
}
