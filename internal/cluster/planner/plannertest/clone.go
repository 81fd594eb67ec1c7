// SPDX-License-Identifier: Apache-2.0

package plannertest

import (
	"time"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
)

// job initializes or clones an instance. The old data directory is kept until the new one is complete.
type job struct {
	state       planner.State
	donor       *Instance
	donorServer *server
}

func (i *Instance) initialize(from planner.HA) string {
	if i.disk.marker.Initialized {
		return "the instance has data"
	}
	i.disk.storeEpoch(from)
	i.begin(&job{state: planner.StateInitializing})
	i.later(i.w.between(500*time.Millisecond, 2*time.Second), func() {
		i.provision(history{}, from.ClusterUID)
		i.w.notef("%s: initialized", i.Name)
	})
	return ""
}

func (i *Instance) begin(j *job) {
	i.job = j
	i.changed()
}

// provision installs new data as a new incarnation with its own server_uuid.
func (i *Instance) provision(h history, uid string) {
	m := i.disk.marker
	i.w.checkSoon()
	incarnation := i.w.newIncarnation(i.Ordinal)
	i.disk = &disk{history: h, source: i.w.newSource(incarnation), boot: i.boot, orders: i.disk.orders + 1}
	i.disk.marker = planner.Marker{
		ClusterUID: uid, Epoch: m.Epoch, Revision: m.Revision, Primary: m.Primary,
		Incarnation: incarnation, Initialized: true, Following: m.Following,
	}
	i.job, i.errantCheck = nil, errantCheck{}
	i.start()
}

// clone copies a donor's data into an empty instance, or over the incarnation that the order names.
func (i *Instance) clone(from planner.HA, o planner.Order) string {
	m := &i.disk.marker
	if m.Initialized && (o.Reprovision == "" || o.Reprovision != m.Incarnation) {
		return "the instance has data"
	}
	donor := i.ask(o.Donor)
	if donor == nil || !donor.mayDonate() {
		return "the donor does not answer"
	}
	i.disk.storeEpoch(from)
	i.w.notef("%s is cloned from %s", i.Name, donor.Name)
	i.endServer()
	j := &job{state: planner.StateCloning, donor: donor, donorServer: donor.server}
	donor.recipients++
	donor.changed()
	i.begin(j)
	i.cloneStep(j, i.w.between(500*time.Millisecond, 5*time.Second))
	return ""
}

func (i *Instance) mayDonate() bool {
	return i.disk.marker.Initialized && i.server != nil && i.server.up && !i.server.frozen && i.recipients == 0 && i.stopping == 0
}

// cloneStep waits for the clone to complete. It stalls while a commit waits on the donor, and is aborted if the donor
// fails or becomes the primary.
func (i *Instance) cloneStep(j *job, took time.Duration) {
	i.later(took, func() {
		switch {
		case i.job != j:
		case i.ask(j.donor.Name) != j.donor || j.donor.server != j.donorServer || j.donor.recipients == 0:
			i.abortJob()
			i.changed()
			i.schedulePass(i.w.soon())
		case j.donorServer.isPrimary && j.donorServer.waits():
			i.cloneStep(j, poll)
		default:
			i.replace(j)
		}
	})
}

func (i *Instance) replace(j *job) {
	i.w.overwritten(i, i.disk.log)
	copied, uid := j.donor.disk.copied(), j.donor.disk.marker.ClusterUID
	i.release(j)
	i.w.counts.Clones++
	i.provision(copied, uid)
}

func (i *Instance) release(j *job) {
	if j.donor != nil && j.donor.server == j.donorServer {
		j.donor.recipients = max(0, j.donor.recipients-1)
		if j.donorServer != nil && j.donorServer.up {
			j.donorServer.apply()
		}
		j.donor.changed()
	}
}

// abortJob ends the job and restores the old data, if any.
func (i *Instance) abortJob() {
	if j := i.job; j != nil {
		i.release(j)
		i.job = nil
	}
}

// beginLongBackup makes the instance the donor of a backup during which relay logs fill its volume.
func (i *Instance) beginLongBackup() {
	i.recipients, i.spaceLow = 1, true
	i.changed()
}

func (i *Instance) endBackup() {
	i.spaceLow = false
	i.release(&job{donor: i, donorServer: i.server})
}
