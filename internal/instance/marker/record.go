// SPDX-License-Identifier: Apache-2.0

package marker

import (
	"fmt"
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/wire"
)

// Member is one incarnation of an instance.
type Member struct {
	Name        string `json:"name"`
	Incarnation string `json:"incarnation"`
}

// Order is what the instance was last told to be. It holds no password: those live in mysqld and in memory only.
type Order struct {
	Epoch    int64  `json:"epoch"`
	Revision int64  `json:"revision"`
	Primary  string `json:"primary,omitempty"`

	Role      wire.Role `json:"role,omitempty"`
	InSync    []Member  `json:"inSync,omitempty"`
	MinInSync int32     `json:"minInSync,omitempty"`

	Members []Member `json:"members,omitempty"`
	WaitFor int32    `json:"waitFor,omitempty"`
	Open    bool     `json:"open,omitempty"`
	Drain   bool     `json:"drain,omitempty"`

	Source     string `json:"source,omitempty"`
	SourceHost string `json:"sourceHost,omitempty"`
	SourcePort int32  `json:"sourcePort,omitempty"`
	Acking     bool   `json:"acking,omitempty"`
}

// LogMark says that every transaction in the binlog files before File was complete, and in Executed, which was read
// afterwards. A scan then begins with File: after a crash nothing before it can have been forgotten unnoticed (A2), and
// a week of binlogs is not read before a primary may start.
type LogMark struct {
	File string `json:"file"`
	// Executed is without what is in Record.Base.
	Executed string `json:"executed"`
}

// Rewind is the intent to cut transactions off the end of the binlog. Once File is set the end is saved elsewhere, and
// mysqld must not start before File is cut at Offset (ha-rules C12).
type Rewind struct {
	Discard string `json:"discard"`
	File    string `json:"file,omitempty"`
	Offset  int64  `json:"offset,omitempty"`
}

// Lost is what a datadir that is given up has and its source lacks. It is saved before anything of that datadir is removed.
type Lost struct {
	GTID string `json:"gtid"`
	Name string `json:"name"` // how the names of the files begin that it is saved in
}

// Record is the whole content of the marker.
type Record struct {
	ClusterUID string `json:"clusterUID,omitempty"`
	// Incarnation is made whenever a datadir is created or cloned. It is set from the moment the work begins.
	Incarnation string `json:"incarnation,omitempty"`
	// Initialized is true once the datadir is complete; until then everything in it is a leftover (I3).
	Initialized bool `json:"initialized,omitempty"`
	// Order is the last accepted order.
	Order Order `json:"order"`

	// Series is that of the MySQL which the datadir belongs to: a mysqld of another one would convert it for good, or fail.
	Series string `json:"series,omitempty"`

	// Base is gtid_executed less what the binlogs say, taken at the end of the first start of a datadir: after a
	// clone the whole past is in InnoDB's table only (F12). Absent: the set cannot be told without a server.
	Base *string `json:"base,omitempty"`
	// Logs is a point up to which the binlogs need not be read (see LogMark); absent: they are read from the beginning.
	Logs *LogMark `json:"logs,omitempty"`
	// UUIDs counts the server_uuids of this incarnation (A1, F6): the last eight hexadecimal digits of the current.
	UUIDs uint32 `json:"uuids,omitempty"`
	// BootID is instance.Config's at the last start of mysqld.
	BootID string `json:"bootID,omitempty"`
	// RelayLogSuspect tells that the end of what was received may be missing: the node was reset, or the pod killed, and an acknowledgement comes before
	// the relay log is on the disk (A5b); or mysqld has cut its relay logs, or was started on files that nobody could read.
	// It ends when a source was heard out, or when nobody else counts (Alone). No stop ends it, however clean.
	RelayLogSuspect bool `json:"doubt,omitempty"`
	// WasPrimary tells that the role of primary took effect, and no receiver was started since: all is in the binlog, which is on
	// the disk before anybody hears of a transaction.
	WasPrimary bool `json:"led,omitempty"`
	// MayHaveTail tells that the instance was ordered to be primary since a source was last seen to have all that it has. Its
	// binlog may end in transactions that nobody was told are committed, and mysqld would commit them when it starts.
	MayHaveTail bool `json:"tail,omitempty"`
	// Starting tells that mysqld was started and has not answered since: it may have committed what its binlog ended in
	// (see Tail), and not begun the next file.
	Starting bool `json:"begun,omitempty"`
	// ReportedRelayGTIDs is what others were told that the relay logs hold and no binlog does, until it is known that mysqld has it.
	ReportedRelayGTIDs string `json:"promised,omitempty"`
	// SkipReason says why changes are missing although their GTIDs are there; empty when none are.
	SkipReason string `json:"hollow,omitempty"`
	// Rewind is a cut that was ordered and is not finished.
	Rewind *Rewind `json:"rewind,omitempty"`
	// Lost is set from the order that replaces such a datadir until that is removed.
	Lost Lost `json:"lost,omitzero"`
	// Clean is true between a clean stop of mysqld (with a sync of the volume) and its next start (M4).
	Clean bool `json:"clean,omitempty"`
	// Synced tells that all that mysqld had written was on the disk when the pod ended as it was told, although mysqld was not stopped cleanly. Until its next start.
	Synced bool `json:"synced,omitempty"`
}

// Clone returns a deep copy.
func (r Record) Clone() Record {
	r.Order.InSync = slices.Clone(r.Order.InSync)
	r.Order.Members = slices.Clone(r.Order.Members)
	if r.Base != nil {
		base := *r.Base
		r.Base = &base
	}
	if r.Logs != nil {
		logs := *r.Logs
		r.Logs = &logs
	}
	if r.Rewind != nil {
		rewind := *r.Rewind
		r.Rewind = &rewind
	}
	return r
}

// IsRelayLogSuspect tells whether the end of what was received may be missing: that is stored, or the node was reset or the pod killed since mysqld
// was started last. One that is alone would never open again.
func (r Record) IsRelayLogSuspect(bootID string) bool {
	return !r.IsSoleMember() && (r.RelayLogSuspect || r.BootID != bootID && !r.Clean && !r.Synced && !r.WasPrimary)
}

// Wire returns what others are told of the record, on a node that was booted so. A reset is told of at once, and stored
// only when mysqld starts.
func (r Record) Wire(bootID string) *wire.Marker {
	o := r.Order
	return &wire.Marker{
		ClusterUid: r.ClusterUID, Incarnation: r.Incarnation, Initialized: r.Initialized,
		Epoch: o.Epoch, Revision: o.Revision, Primary: o.Primary, Role: o.Role,
		InSync: wireMembers(o.InSync), MinInSync: o.MinInSync,
		Members: wireMembers(o.Members), WaitFor: o.WaitFor, Open: o.Open,
		Drain: o.Drain, Acking: o.Acking, Source: o.Source, Series: r.Series, Doubt: r.Initialized && r.IsRelayLogSuspect(bootID), Hollow: r.SkipReason != "",
	}
}

// WithRole returns the record after a role order, which must have been accepted.
func (r Record) WithRole(o *wire.RoleOrder) Record {
	r.MayHaveTail = r.MayHaveTail || r.Order.Role == wire.Role_ROLE_PRIMARY || o.GetRole() == wire.Role_ROLE_PRIMARY
	r = r.withHeader(o.GetOrder())
	r.Order = Order{
		Epoch: r.Order.Epoch, Revision: r.Order.Revision, Primary: r.Order.Primary, Role: o.GetRole(),
		InSync: members(o.GetInSync()), MinInSync: o.GetMinInSync(),
	}
	switch o.GetRole() {
	case wire.Role_ROLE_PRIMARY:
		if r.IsSoleMember() {
			r.RelayLogSuspect, r.SkipReason, r.WasPrimary = false, "", true
		}
		r.Order.Members, r.Order.WaitFor, r.Order.Open = members(o.GetMembers()), o.GetWaitFor(), o.GetOpen()
		r.Order.Drain = o.GetDrain()
	case wire.Role_ROLE_REPLICA:
		r.Order.Source, r.Order.SourceHost, r.Order.SourcePort = o.GetSource(), o.GetSourceHost(), o.GetSourcePort()
		r.Order.Acking = o.GetAcking()
	case wire.Role_ROLE_FENCED, wire.Role_ROLE_UNSPECIFIED:
	}
	return r
}

// IsSoleMember tells that this is the primary and nobody else counts, so that nothing which counts can be missing here.
func (r Record) IsSoleMember() bool {
	set := r.Order.InSync
	return r.Order.Role == wire.Role_ROLE_PRIMARY && len(set) == 1 && set[0].Incarnation == r.Incarnation
}

// WithLost returns the record of a datadir that is going to be given up, with what it has and its source lacks.
func (r Record) WithLost(gtid string) Record {
	if r.Initialized && gtid != "" {
		r.Lost = Lost{GTID: gtid, Name: fmt.Sprintf("%d-%s", r.Order.Epoch, r.Incarnation)}
	}
	return r
}

// WithNewData returns the record at the beginning of Initialize or Clone: what was there is given up, and nothing
// is complete yet.
func (r Record) WithNewData(o *wire.Order, incarnation string) Record {
	r = r.withHeader(o)
	// Of the order only the numbers: an in-sync list from before, under the newest revision, would pass for the newest.
	r.Order = Order{Epoch: r.Order.Epoch, Revision: r.Order.Revision, Primary: r.Order.Primary}
	r.Series = ""
	r.Incarnation, r.Initialized, r.Base, r.Logs, r.UUIDs, r.BootID, r.Clean, r.Synced = incarnation, false, nil, nil, 0, "", false, false
	r.RelayLogSuspect, r.WasPrimary, r.MayHaveTail, r.Starting, r.ReportedRelayGTIDs, r.SkipReason, r.Rewind = false, false, false, false, "", "", nil
	return r
}

func (r Record) withHeader(o *wire.Order) Record {
	r = r.Clone()
	r.ClusterUID = o.GetClusterUid()
	r.Order.Epoch, r.Order.Revision, r.Order.Primary = o.GetEpoch(), o.GetRevision(), o.GetPrimary()
	return r
}

func members(list []*wire.Member) []Member {
	var out []Member
	for _, m := range list {
		out = append(out, Member{Name: m.GetName(), Incarnation: m.GetIncarnation()})
	}
	return out
}

func wireMembers(list []Member) []*wire.Member {
	var out []*wire.Member
	for _, m := range list {
		out = append(out, &wire.Member{Name: m.Name, Incarnation: m.Incarnation})
	}
	return out
}
