// SPDX-License-Identifier: Apache-2.0

package plannertest

import (
	"time"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
)

// createPod models the StatefulSet controller and the kubelet. It also creates a missing PVC.
func (i *Instance) createPod() {
	if i.Ordinal >= i.w.setReplicas() {
		return
	}
	i.pod, i.pvc, i.deleting = true, true, false
	i.pods++
	i.boot++
	i.startManager()
	i.w.objectsChanged()
}

func (i *Instance) startManager() {
	if i.up || i.poweredOff || !i.pod {
		return
	}
	if i.deleting {
		i.ended() // the kubelet is back and completes the deletion
		return
	}
	i.life++
	i.up, i.reportPending, i.alarm, i.stopping = true, false, alarm{}, 0
	i.confirmed, i.scanned, i.rewinding, i.effect, i.notBefore = false, false, false, -1, 0
	i.downSince, i.errantCheck, i.fenced = i.w.now, errantCheck{}, false
	i.changed()
	i.schedulePass(i.w.soon())
	i.w.checkSoon()
}

// endManager kills all processes of the pod.
func (i *Instance) endManager() {
	i.w.disrupt(func() {
		i.endServer()
		i.abortJob()
		i.life++
		i.up, i.frozen, i.parked, i.hang = false, false, nil, planner.HangNone
	})
}

// Kill sends SIGKILL to mysqld. The manager restarts it when that is safe.
func (i *Instance) Kill() {
	if i.server == nil {
		return
	}
	i.w.notef("%s: mysqld is killed", i.Name)
	i.endServer()
	i.notBefore = i.w.now + i.w.between(100*time.Millisecond, time.Second)
	i.changed()
	i.schedulePass(i.w.soon())
}

// Crash kills the container; the kubelet restarts it.
func (i *Instance) Crash() {
	if !i.up {
		return
	}
	i.endManager()
	i.w.after(i.w.between(500*time.Millisecond, 3*time.Second), i.startManager)
}

// PowerOff resets the node, which loses unsynced data. The node stays off until PowerOn.
func (i *Instance) PowerOff() {
	if i.poweredOff {
		return
	}
	i.poweredOff = true // first, so that no socket is closed
	i.endManager()
	i.boot++
	i.disk.loseUnsynced(i.w)
}

// PowerOn starts the node again.
func (i *Instance) PowerOn() {
	if !i.poweredOff {
		return
	}
	i.poweredOff = false
	i.w.after(i.w.between(100*time.Millisecond, 2*time.Second), i.startManager)
}

// Unschedule removes the pod. Its replacement is pending for the given reason until Schedule.
func (i *Instance) Unschedule(why string) {
	i.RemovePod()
	i.pod, i.StartupFailure = true, why
	i.pods++
	i.w.objectsChanged()
}

// Schedule starts a pending pod.
func (i *Instance) Schedule() {
	if i.StartupFailure != "" {
		i.StartupFailure = ""
		i.startManager()
		i.w.objectsChanged()
	}
}

// loseUnsynced drops a random part of the unsynced relay log, or all of it with fixed times. A replica acknowledges
// after write, not after fsync. A primary syncs its binlog before it sends a transaction.
func (d *disk) loseUnsynced(w *World) {
	if low := max(d.applied, d.synced); !d.wasPrimary && low < len(d.log) {
		d.lostTransactions = true
		if !w.fixedTimes {
			low += w.rng.IntN(len(d.log) - low)
		}
		d.truncate(w, low)
	}
}

// Delete terminates the pod gracefully, like kubectl delete or an eviction. It is then recreated.
func (i *Instance) Delete() {
	if !i.pod || i.deleting {
		return
	}
	i.deleting = true
	i.w.objectsChanged()
	if !i.up {
		return // its node is off, so the pod stays terminating
	}
	i.later(i.w.soon(), func() {
		i.stopping = i.w.now
		i.changed()
		i.schedulePass(i.w.soon())
	})
}

// ended completes the deletion of a pod. Its volume stays.
func (i *Instance) ended() {
	i.endManager()
	i.RemovePod()
	i.w.after(i.w.between(500*time.Millisecond, 5*time.Second), func() {
		if !i.pod {
			i.createPod()
		}
	})
}

// Unplug disconnects a network volume. The pod is removed, and unsynced data is lost as after a node reset.
func (i *Instance) Unplug() {
	i.RemovePod()
	if !i.disk.clean {
		i.disk.loseUnsynced(i.w)
	}
}

// RemovePod removes the pod at once; it comes back with CreatePod.
func (i *Instance) RemovePod() {
	if i.up {
		i.endManager()
	}
	i.pod, i.deleting = false, false
	i.w.objectsChanged()
}

// CreatePod creates the pod, if there is none.
func (i *Instance) CreatePod() {
	if !i.pod {
		i.createPod()
	}
}

// Wipe removes the pod and its volume; Kubernetes recreates both after a while. It returns the volume, which can be
// mounted again.
func (i *Instance) Wipe(absent time.Duration) (lost *Volume) {
	i.RemovePod()
	lost = &Volume{i.disk}
	i.w.destroyed = i.w.destroyed || i.disk.marker.Initialized
	i.disk, i.pvc = &disk{}, false
	i.w.checkSoon()
	i.w.after(absent, i.CreatePod)
	return lost
}

// Volume is a detached volume.
type Volume struct{ disk *disk }

// Mount replaces the instance's volume with a recovered volume or a restored copy.
func (i *Instance) Mount(v *Volume) (lost *Volume) {
	i.RemovePod()
	lost = &Volume{i.disk}
	i.w.checkSoon()
	if v.disk.marker.Incarnation == i.disk.marker.Incarnation && !v.disk.held.holds(i.disk.held) {
		v.disk.lostTransactions = true // an older copy of the same volume
	}
	i.disk, i.pvc = v.disk, true
	i.w.checkSoon()
	i.w.after(i.w.between(500*time.Millisecond, 2*time.Second), i.CreatePod)
	return lost
}

// SetForeignClusterUID makes the volume belong to another cluster.
func (i *Instance) SetForeignClusterUID() {
	i.disk.marker.ClusterUID = "another-cluster"
	i.changed()
}

// Replace force-deletes the pod and its PVC on a partitioned node, where both keep running. A new pod with the same
// name gets an empty volume.
func (i *Instance) Replace() {
	w := i.w
	for _, o := range w.Operators {
		w.Cut(i, o)
		w.Cut(o, i)
	}
	i.ghost, w.destroyed = true, true
	w.ghosts = append(w.ghosts, i)
	w.Instances[i.Ordinal] = newInstance(w, i.Ordinal)
	w.checkSoon()
}

// Backup returns a copy of the volume, marked as having lost transactions.
func (i *Instance) Backup() *Volume {
	copied := *i.disk
	copied.lostTransactions = true
	copied.history = i.disk.snapshot()
	return &Volume{&copied}
}

// stopTimeout is how long a terminating pod waits until the cluster no longer depends on it.
const stopTimeout = 10 * time.Second

// stopStep terminates the pod. It reports the stop first and waits: a replica until no commit needs its
// acknowledgement, a primary until the switchover.
func (i *Instance) stopStep() time.Duration {
	m, s := &i.disk.marker, i.server
	if s != nil && s.up && !s.frozen && i.w.now-i.stopping < stopTimeout && (m.Acking || m.Role == planner.RolePrimary) {
		again := s.roleStep(m)
		if again == 0 {
			again = poll
		}
		return min(again, poll)
	}
	if s != nil && s.up && !s.frozen && !s.commitWaits() {
		// No commit is waiting, so a clean stop commits nothing unacknowledged (HA rule B6).
		i.disk.clean = true
		i.disk.synced = len(i.disk.log)
	}
	i.ended()
	return 0
}
