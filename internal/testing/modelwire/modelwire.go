// SPDX-License-Identifier: Apache-2.0

package modelwire

import (
	"slices"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/convert"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// Order converts a wire.*Order message to the arguments of World.Deliver.
func Order(instance string, message any) (planner.HA, planner.Order) {
	o := planner.Order{Instance: instance}
	var header *wire.Order
	switch m := message.(type) {
	case *wire.InitializeOrder:
		header, o.Kind, o.Database, o.Owner = m.GetOrder(), planner.OrderInitialize, m.GetDatabase(), m.GetOwner()
	case *wire.CloneOrder:
		header, o.Kind, o.Donor, o.Reprovision = m.GetOrder(), planner.OrderClone, m.GetDonor(), m.GetReprovision()
	case *wire.RewindOrder:
		header, o.Kind, o.Discard = m.GetOrder(), planner.OrderRewind, gtid.MustParse(m.GetDiscard())
	case *wire.UnblockOrder:
		o.Kind = planner.OrderUnblock
	case *wire.RoleOrder:
		header, o.Kind = m.GetOrder(), planner.OrderSetRole
		o.Role, o.InSync, o.MinInSync = convert.Role(m.GetRole()), convert.Members(m.GetInSync()), int(m.GetMinInSync())
		o.Members, o.WaitFor, o.Open = convert.Members(m.GetMembers()), int(m.GetWaitFor()), m.GetOpen()
		o.Drain = m.GetDrain()
		o.Replaces, o.ReplacesWaitFor = convert.Members(m.GetReplaces()), int(m.GetReplacesWaitFor())
		o.Source, o.Acking = m.GetSource(), m.GetAcking()
	}
	return planner.HA{
		ClusterUID: header.GetClusterUid(), Epoch: header.GetEpoch(), Revision: header.GetRevision(), Primary: header.GetPrimary(),
	}, o
}

// Ready returns the result of the readiness probe: true for an open primary and for a running replica.
func Ready(report planner.Report) bool {
	marker, _ := report.Marker.Get()
	server, running := report.Server.Get()
	return running && (server.Open || marker.Role == planner.RoleReplica)
}

// Snapshot is the inverse of convert.Report.
//
//nolint:gosec // counts of at most 9
func Snapshot(name string, r planner.Report) *wire.Snapshot {
	out := &wire.Snapshot{
		Instance: name, State: wire.State(wire.State_value["STATE_"+strings.ToUpper(string(r.State))]), Why: r.Why,
		Offline: r.Offline, Intact: r.Intact, AppliedEpoch: r.AppliedEpoch, AppliedRevision: r.AppliedRevision,
		Ready: Ready(r), StopRequested: r.StopRequested, Lending: r.Donating, CannotRewind: r.CannotRewind,
		DownMilliseconds: int64(r.DownFor / time.Millisecond), DonorSpaceLow: r.DonorSpaceLow,
	}
	if w := r.LongWrite; w.Running > 0 || w.Ended > 0 {
		out.LongWrite = &wire.LongWrite{RunningMilliseconds: w.Running.Milliseconds(), EndedMilliseconds: w.Ended.Milliseconds(), Executed: w.Executed.String()}
	}
	if errant, ok := r.Errant.Get(); ok {
		out.Errant = new(errant.String())
	}
	if m, ok := r.Marker.Get(); ok {
		out.Marker = &wire.Marker{
			ClusterUid: m.ClusterUID, Incarnation: m.Incarnation, Epoch: m.Epoch, Revision: m.Revision, Primary: m.Primary,
			Role: wire.Role(wire.Role_value["ROLE_"+strings.ToUpper(string(m.Role))]), InSync: members(m.InSync),
			MinInSync: int32(m.MinInSync), Members: members(m.Members), WaitFor: int32(m.WaitFor),
			Open: m.Open, Drain: m.Drain, Acking: m.Acking, Source: m.Source, Initialized: m.Initialized,
		}
	}
	if g, ok := r.GTID.Get(); ok {
		out.Gtid = &wire.GTIDs{
			Executed: g.Executed.String(), Received: g.Received.String(), Owned: g.Owned.String(), Purged: g.Purged.String(),
		}
	}
	if s, ok := r.Server.Get(); ok {
		out.Server = &wire.Server{
			StartId: s.StartID, ServerUuid: s.ServerUUID, SourceEnabled: s.SourceEnabled, WaitFor: int32(s.WaitFor),
			WaitSessions: int32(s.WaitSessions), Open: s.Open, Barrier: s.Barrier.String(), ReplicaEnabled: s.ReplicaEnabled,
			ReplicaStatus: s.ReplicaStatus, ApplierRunning: s.ApplierRunning, ApplierError: s.ApplierError,
			ReceiverError: s.ReceiverError, NeedsClone: s.NeedsClone,
			ReceiverDownMilliseconds: int64(s.ReceiverDown / time.Millisecond), DumpAccounts: dumpAccounts(s.ConnectedReplicas),
			Receiver: wire.ReceiverState_RECEIVER_STATE_CONNECTING, Closed: s.Closed,
			OldestWaitMilliseconds: int64(s.OldestWait / time.Millisecond), UpMilliseconds: int64(s.UpFor / time.Millisecond),
		}
		if s.ReceiverConnected {
			out.Server.Receiver = wire.ReceiverState_RECEIVER_STATE_CONNECTED
		}
	}
	return out
}

func dumpAccounts(followers []string) []string {
	var out []string
	for _, name := range followers {
		if n, ok := naming.Ordinal("c", name); ok {
			out = append(out, naming.AccountReplication(n))
		}
	}
	slices.Sort(out)
	return out
}

func members(list []planner.Member) []*wire.Member {
	out := make([]*wire.Member, 0, len(list))
	for _, m := range list {
		out = append(out, &wire.Member{Name: m.Name, Incarnation: m.Incarnation})
	}
	return out
}
