// SPDX-License-Identifier: Apache-2.0

package plannertest

import (
	"slices"
	"strconv"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
)

// state returns the state that the manager reports.
func (i *Instance) state() planner.State {
	m, s := &i.disk.marker, i.server
	switch {
	case i.job != nil:
		return i.job.state
	case !m.Initialized:
		return planner.StateEmpty
	case i.fenced:
		return planner.StateFenced
	case s != nil && s.up:
		return planner.StateRunning
	case s != nil:
		return planner.StateStarting
	case m.Role == planner.RolePrimary || i.disk.wasPrimary:
		return planner.StateOffline
	}
	return planner.StateDown
}

// Report returns an atomic snapshot of the instance.
func (i *Instance) Report() planner.Report {
	r := planner.Report{
		State: i.state(), Intact: i.intact(), StopRequested: i.stopping > 0, Donating: i.recipients > 0,
		DownFor: i.since(i.downSince), Hang: i.hanging(), CannotRewind: i.errantCheck.cannotRewind,
		DonorSpaceLow: i.spaceLow && i.recipients > 0,
	}
	m := i.disk.marker
	if m.ClusterUID == "" {
		return r
	}
	r.Marker = planner.Of(m)
	if !m.Initialized || i.job != nil {
		return r
	}
	if i.effect == i.disk.orders {
		r.AppliedEpoch, r.AppliedRevision = m.Epoch, m.Revision
	}
	if i.hasGTIDSets() {
		r.GTID, r.Offline = planner.Of(i.sets()), i.server == nil
	}
	if i.errantCheck.asked {
		r.Errant = planner.Of(i.w.set(i.errantCheck.theirs, i.errantCheck.mine))
	}
	if s := i.server; s != nil && s.up {
		r.Server = planner.Of(s.report())
		if !i.NoEstimate {
			r.CatchUp, r.Blocked = planner.Of(s.catchUp()), s.blockedAt > 0
			r.LongWrite = s.longWrite()
		}
		r.Ready = m.Role == planner.RoleReplica || s.open
	}
	return r
}

func (i *Instance) since(t time.Duration) time.Duration {
	if t == 0 {
		return 0
	}
	return max(time.Millisecond, i.w.now-t)
}

func (i *Instance) hanging() planner.Hang {
	if i.hang != planner.HangNone {
		why := map[planner.HangKind]string{
			planner.HangProbe: "mysqld does not respond", planner.HangDisk: "writes to the volume do not return",
			planner.HangFull: "the volume is full: no space left on device", planner.HangEngine: "a long semaphore wait",
		}
		return planner.Hang{Kind: i.hang, For: i.w.now - i.hangSince, Why: why[i.hang]}
	}
	// Not during a shrink: commits continue as soon as the count is lowered (ADR 0020).
	if s := i.server; s != nil && s.up && s.loginsBlocked() && s.ackers() < s.count && s.count < len(s.admitted) {
		return planner.Hang{Kind: planner.HangCommit, For: s.oldestWait(), Why: "a waiting account-management statement blocks all logins"}
	}
	return planner.Hang{}
}

// sets are those of a server, or what the logs of a stopped one hold.
func (i *Instance) sets() planner.GTIDs {
	d, s := i.disk, i.server
	out := planner.GTIDs{Purged: i.w.set(nil, d.gone)}
	switch {
	case s == nil:
		out.Executed = i.w.set(nil, d.held)
	case s.isPrimary:
		out.Executed, out.Owned = i.w.set(nil, d.executed), i.w.set(d.executed, d.held)
	default:
		out.Executed, out.Received = i.w.set(nil, d.executed), i.w.set(d.executed, d.held)
	}
	return out
}

func (s *server) report() planner.Server {
	d, m := s.i.disk, &s.i.disk.marker
	out := planner.Server{
		StartID: strconv.Itoa(s.id), UpFor: s.i.since(s.since), ServerUUID: s.w.sources[d.source],
		SourceEnabled: s.count > 0, WaitFor: s.count, Open: s.open, OldestWait: s.oldestWait(),
		ReplicaEnabled: m.Role == planner.RoleReplica && m.Acking, NeedsClone: s.needsClone,
		ApplierRunning: !s.isPrimary && d.applierError == "" && s.i.recipients == 0, ApplierError: d.applierError,
		Closed: !s.open && !s.commitWaits() && s.rebuildsSince == 0, LoadingBufferPool: s.w.now-s.since < s.i.PoolLoad,
	}
	switch {
	case s.isPrimary:
		out.WaitSessions = len(d.log) - d.applied
	case !s.waits():
		out.Lag = planner.Of(time.Duration(0))
	case out.ApplierRunning:
		out.Lag = planner.Of((s.w.now - s.w.written[d.log[d.applied]].at).Truncate(time.Second))
	}
	if s.barrier != nil && s.i.effect == s.i.disk.orders {
		out.Barrier, out.PeerStatus = s.w.set(nil, s.barrier), s.peerStatus(m)
	}
	if c := s.conn; c != nil {
		out.ReceiverConnected, out.ReplicaStatus = true, c.acking
	} else if m.Role == planner.RoleReplica && m.Source != "" {
		out.ReceiverDown = s.i.since(max(s.lost, 1))
	}
	for _, c := range s.sessions {
		if c.acking {
			out.ConnectedReplicas = append(out.ConnectedReplicas, c.member.Name)
		}
	}
	slices.Sort(out.ConnectedReplicas)
	return out
}
