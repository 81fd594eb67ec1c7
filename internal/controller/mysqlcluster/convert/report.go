// SPDX-License-Identifier: Apache-2.0

package convert

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// Report converts an instance's snapshot to the planner's report.
func Report(s *wire.Snapshot) planner.Report {
	r := planner.Report{
		State:           State(s.GetState()),
		Why:             s.GetWhy(),
		Offline:         s.GetOffline(),
		Intact:          s.GetIntact(),
		AppliedEpoch:    s.GetAppliedEpoch(),
		AppliedRevision: s.GetAppliedRevision(),
		Ready:           s.GetReady(),
		StopRequested:   s.GetStopRequested(),
		Donating:        s.GetLending(),
		BackupLease:     s.GetBackupLease(),
		DonorSpaceLow:   s.GetDonorSpaceLow(),
		CannotRewind:    s.GetCannotRewind(),
		DownFor:         milliseconds(s.GetDownMilliseconds()),
		Hang:            toHang(s.GetHang()),
		LongWrite:       toLongWrite(s.GetLongWrite()),
		Moving:          time.Duration(s.GetMovingSeconds()) * time.Second,
	}
	if s.Errant != nil {
		if set, err := gtid.Parse(s.GetErrant()); err == nil {
			r.Errant = planner.Of(set)
		}
	}
	if estimate := s.GetCatchUp(); estimate != nil {
		r.CatchUp, r.Blocked = planner.Of(estimate.Time()), estimate.GetBlocked()
	}
	if m := s.GetMarker(); m != nil {
		r.Marker = planner.Of(toMarker(m))
	}
	if g, ok := toGTIDs(s.GetGtid()); ok {
		r.GTID = planner.Of(g)
	}
	if server := s.GetServer(); server != nil {
		r.Server = toServer(s.GetInstance(), server)
	}
	return r
}

func milliseconds(n int64) time.Duration { return time.Duration(n) * time.Millisecond }

// toLongWrite treats a set that cannot be parsed as empty, which postpones nothing.
func toLongWrite(w *wire.LongWrite) planner.LongWrite {
	executed, _ := gtid.Parse(w.GetExecuted())
	return planner.LongWrite{Running: milliseconds(w.GetRunningMilliseconds()), Ended: milliseconds(w.GetEndedMilliseconds()), Executed: executed}
}

func toHang(h *wire.Hang) planner.Hang {
	kinds := map[wire.HangKind]planner.HangKind{
		wire.HangKind_HANG_KIND_PROBE:  planner.HangProbe,
		wire.HangKind_HANG_KIND_COMMIT: planner.HangCommit,
		wire.HangKind_HANG_KIND_DISK:   planner.HangDisk,
		wire.HangKind_HANG_KIND_ENGINE: planner.HangEngine,
	}
	kind := kinds[h.GetKind()]
	if h.GetFull() {
		kind = planner.HangFull
	}
	return planner.Hang{Kind: kind, For: milliseconds(h.GetMilliseconds()), Why: h.GetWhy()}
}

// State converts an instance state. An unknown state from a newer instance manager becomes the empty State, which no
// planner rule matches.
func State(s wire.State) planner.State {
	states := map[wire.State]planner.State{
		wire.State_STATE_EMPTY:        planner.StateEmpty,
		wire.State_STATE_INITIALIZING: planner.StateInitializing,
		wire.State_STATE_CLONING:      planner.StateCloning,
		wire.State_STATE_OFFLINE:      planner.StateOffline,
		wire.State_STATE_STARTING:     planner.StateStarting,
		wire.State_STATE_RUNNING:      planner.StateRunning,
		wire.State_STATE_STOPPING:     planner.StateStopping,
		wire.State_STATE_DOWN:         planner.StateDown,
		wire.State_STATE_FENCED:       planner.StateFenced,
		wire.State_STATE_QUARANTINED:  planner.StateQuarantined,
	}
	return states[s]
}

// Role converts a role; an unknown one becomes planner.RoleNone.
func Role(r wire.Role) planner.Role {
	switch r {
	case wire.Role_ROLE_PRIMARY:
		return planner.RolePrimary
	case wire.Role_ROLE_REPLICA:
		return planner.RoleReplica
	case wire.Role_ROLE_FENCED:
		return planner.RoleFenced
	case wire.Role_ROLE_UNSPECIFIED:
	}
	return planner.RoleNone
}

func toMarker(m *wire.Marker) planner.Marker {
	return planner.Marker{
		ClusterUID:          m.GetClusterUid(),
		Incarnation:         m.GetIncarnation(),
		Epoch:               m.GetEpoch(),
		Revision:            m.GetRevision(),
		Primary:             m.GetPrimary(),
		Role:                Role(m.GetRole()),
		InSync:              Members(m.GetInSync()),
		MinInSync:           int(m.GetMinInSync()),
		Members:             Members(m.GetMembers()),
		WaitFor:             int(m.GetWaitFor()),
		Open:                m.GetOpen() || m.GetFeed() != "",
		Following:           m.GetFollowing(),
		Drain:               m.GetDrain(),
		Acking:              m.GetAcking(),
		Source:              m.GetSource(),
		Initialized:         m.GetInitialized(),
		SkippedTransactions: m.GetHollow(),
	}
}

// Members converts a member list, without the passwords.
func Members(list []*wire.Member) []planner.Member {
	var out []planner.Member
	for _, m := range list {
		out = append(out, planner.Member{Name: m.GetName(), Incarnation: m.GetIncarnation()})
	}
	return out
}

// toGTIDs parses the GTID sets. If one cannot be parsed, all are unknown rather than empty: with an empty set the
// planner would treat the instance as having no transactions.
func toGTIDs(g *wire.GTIDs) (planner.GTIDs, bool) {
	if g == nil {
		return planner.GTIDs{}, false
	}
	var out planner.GTIDs
	for _, part := range []struct {
		text string
		set  *gtid.Set
	}{
		{g.GetExecuted(), &out.Executed},
		{g.GetReceived(), &out.Received},
		{g.GetOwned(), &out.Owned},
		{g.GetPurged(), &out.Purged},
	} {
		set, err := gtid.Parse(part.text)
		if err != nil {
			return planner.GTIDs{}, false
		}
		*part.set = set
	}
	return out, true
}

func toServer(instance string, s *wire.Server) planner.Known[planner.Server] {
	barrier, err := gtid.Parse(s.GetBarrier())
	if err != nil {
		return planner.Known[planner.Server]{}
	}
	return planner.Of(planner.Server{
		StartID:           s.GetStartId(),
		UpFor:             milliseconds(s.GetUpMilliseconds()),
		ServerUUID:        s.GetServerUuid(),
		SourceEnabled:     s.GetSourceEnabled(),
		WaitFor:           int(s.GetWaitFor()),
		WaitSessions:      int(s.GetWaitSessions()),
		Open:              s.GetOpen(),
		Barrier:           barrier,
		PeerStatus:        toPeerStatus(s.GetHearsay()),
		ReplicaEnabled:    s.GetReplicaEnabled(),
		ReplicaStatus:     s.GetReplicaStatus(),
		ReceiverConnected: s.GetReceiver() == wire.ReceiverState_RECEIVER_STATE_CONNECTED,
		ApplierRunning:    s.GetApplierRunning(),
		ApplierError:      s.GetApplierError(),
		ReceiverError:     s.GetReceiverError(),
		NeedsClone:        s.GetNeedsClone(),
		ConnectedReplicas: toConnectedReplicas(instance, s.GetDumpAccounts()),
		ReceiverIsNew:     s.GetReceiverIsNew(),
		LoadingBufferPool: s.GetLoadingBufferPool(),
		ReceiverDown:      milliseconds(s.GetReceiverDownMilliseconds()),
		OldestWait:        milliseconds(s.GetOldestWaitMilliseconds()),
		Closed:            s.GetClosed(),
		Lag:               toLag(s.GetLagMilliseconds()),
	})
}

func toPeerStatus(h *wire.Hearsay) planner.Known[planner.PeerStatus] {
	if h == nil {
		return planner.Known[planner.PeerStatus]{}
	}
	return planner.Of(planner.PeerStatus{Lacking: h.GetLacking(), BarrierHeld: h.GetBarrierHeld()})
}

// toLag returns an unknown lag while the applier is not running.
func toLag(milli int64) planner.Known[time.Duration] {
	if milli < 0 {
		return planner.Known[time.Duration]{}
	}
	return planner.Of(milliseconds(milli))
}

// toConnectedReplicas returns the instances whose own accounts have a binlog dump thread on instance. The cluster
// name is derived from the instance name. The shared catch-up account identifies no instance and is ignored.
func toConnectedReplicas(instance string, accounts []string) []string {
	cluster := instance[:max(0, strings.LastIndexByte(instance, '-'))]
	var out []string
	for _, account := range accounts {
		if n, ok := naming.ReplicationOrdinal(account); ok {
			out = append(out, naming.Instance(cluster, n))
		}
	}
	slices.Sort(out)
	return out
}

// WhyBroken returns the replication error that only a clone can repair, or "".
func WhyBroken(s *wire.Server) string {
	switch {
	case s.GetNeedsClone():
		return cmp.Or(s.GetReceiverError(), "the primary can no longer send what it lacks")
	case s.GetApplierRunning():
		return ""
	}
	return s.GetApplierError()
}
