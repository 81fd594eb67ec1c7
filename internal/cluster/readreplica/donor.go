// SPDX-License-Identifier: Apache-2.0

package readreplica

import (
	"slices"
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

// cloneCooldown is the pause after a failed clone. Each attempt stops the applier of its donor.
const cloneCooldown = 15 * time.Second

// awaitClone requests a clone for a read replica that has no data.
func (v View) awaitClone(r Replica) Decision {
	d := r.in(mysqlv1.ReadReplicaPending, "waiting for a clone donor")
	switch {
	case r.Stored.State == mysqlv1.ReadReplicaCloning:
		d.Message, d.Deadline = "the clone failed and will be retried: "+r.Report.Why, v.after(cloneCooldown)
		return d
	case isWithin(r.Stored, mysqlv1.ReadReplicaPending, v.Now):
		d.Message, d.Deadline = r.Stored.Message, r.Stored.Deadline
		return d
	}
	return d.with(ActionClone)
}

// assignDonor grants at most one of the requested clones, and withdraws the others.
func (v View) assignDonor(decisions []Decision) {
	cloning := slices.ContainsFunc(v.Replicas, func(r Replica) bool { return r.Report != nil && r.Report.Cloning })
	allowed := v.Open && !v.MemberBusy && !cloning
	for i := range decisions {
		d := &decisions[i]
		if d.Action != ActionClone {
			continue
		}
		if allowed {
			d.From = v.donor(v.replica(d.Name), decisions)
		}
		if d.From == "" {
			d.Action = ActionNone
			continue
		}
		allowed = false
	}
}

// donor prefers a read replica, because a member's stopped applier would lengthen a failover to it. The primary is the
// donor only for a repair of rows, if no replica could be, or if -ro would lose its last endpoint, because a donor
// serves no reads. A replica that is merely busy is waited for. It returns "" if there is no donor.
func (v View) donor(recipient Replica, decisions []Decision) string {
	incompatible := func(m Member) bool { return m.Version.CloneGroup() != recipient.Report.Server.CloneGroup() }
	replicas := append(v.servingReplicas(decisions), v.Members...)
	lastEndpoint := len(replicas) == 1 && replicas[0].MayDonate
	candidates := slices.DeleteFunc(slices.DeleteFunc(replicas, incompatible), func(m Member) bool { return m.SpaceLow })
	if (len(candidates) == 0 || lastEndpoint || recipient.Report.Repair) && !incompatible(v.Primary) {
		candidates = []Member{v.Primary}
	}
	for _, m := range candidates {
		if m.MayDonate {
			return m.Name
		}
	}
	return ""
}

func (v View) servingReplicas(decisions []Decision) (replicas []Member) {
	for _, d := range decisions {
		if r := v.replica(d.Name); d.State == mysqlv1.ReadReplicaServing && r.Report != nil && r.Stored.State != mysqlv1.ReadReplicaUpdating {
			replicas = append(replicas, Member{Name: r.Name, Version: r.Report.Server, MayDonate: r.Report.MayDonate, SpaceLow: r.Report.SpaceLow})
		}
	}
	return replicas
}
