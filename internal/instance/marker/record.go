// SPDX-License-Identifier: Apache-2.0

package marker

import (
	"fmt"
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// Member is one incarnation of an instance.
type Member struct {
	Name        string `json:"name"`
	Incarnation string `json:"incarnation"`
}

// Order is the last accepted desired state. It holds no passwords; those exist only in mysqld and in memory.
type Order struct {
	Epoch    int64  `json:"epoch"`
	Revision int64  `json:"revision"`
	Primary  string `json:"primary,omitempty"`
	// Following is part of the header, so that every volume of a following cluster has it.
	Following bool   `json:"following,omitempty"`
	SiteGroup string `json:"siteGroup,omitempty"`

	Role      wire.Role `json:"role,omitempty"`
	InSync    []Member  `json:"inSync,omitempty"`
	MinInSync int32     `json:"minInSync,omitempty"`

	Members []Member `json:"members,omitempty"`
	WaitFor int32    `json:"waitFor,omitempty"`
	Open    bool     `json:"open,omitempty"`
	Drain   bool     `json:"drain,omitempty"`
	Feed    string   `json:"feed,omitempty"`

	Source     string `json:"source,omitempty"`
	SourceHost string `json:"sourceHost,omitempty"`
	SourcePort int32  `json:"sourcePort,omitempty"`
	Acking     bool   `json:"acking,omitempty"`
}

// LogMark records that every transaction in the binlog files before File was complete and is in Executed, which was
// read afterward. An offline scan starts at File. A crash cannot silently lose anything before it (HA rule A2), and a
// primary does not have to scan a week of binlogs before it starts.
type LogMark struct {
	File string `json:"file"`
	// Executed excludes Record.Base.
	Executed string `json:"executed"`
}

// Rewind is the intent to truncate transactions from the binlog. Once File is set, the tail has been saved, and mysqld
// must not start before File is truncated at Offset (HA rule C12).
type Rewind struct {
	Discard string `json:"discard"`
	File    string `json:"file,omitempty"`
	Offset  int64  `json:"offset,omitempty"`
}

// Lost identifies the errant transactions of a discarded datadir. They are saved before any of it is removed.
type Lost struct {
	GTID string `json:"gtid"`
	Name string `json:"name"` // the prefix of the saved files' names
}

// Record is the content of the marker.
//
// The JSON keys are a storage format and must never change: a renamed key would read as its zero value on existing
// volumes and silently disable a safety check.
type Record struct {
	ClusterUID string `json:"clusterUID,omitempty"`
	// Incarnation identifies one initialized or cloned datadir. It is set when that work begins.
	Incarnation string `json:"incarnation,omitempty"`
	// Initialized is true once the datadir is complete. Until then its contents are leftovers (invariant I3).
	Initialized bool `json:"initialized,omitempty"`
	// Order is the last accepted order.
	Order Order `json:"order"`
	// OwnerUID is instance.Config.OwnerUID at the last role order.
	OwnerUID string `json:"ownerUID,omitempty"`

	// Series is the MySQL series of the datadir. A mysqld of another series would upgrade it irreversibly, or fail.
	Series string `json:"series,omitempty"`
	// Version is the MySQL version that was last started on the datadir. Releases before 0.3.0 do not store it.
	Version string `json:"version,omitempty"`
	// Converting is true from a change of Series until mysqld responds.
	Converting bool `json:"converting,omitempty"`
	// Upgrading is true from a change of Version until mysqld responds. UpgradeStarts counts its starts meanwhile.
	Upgrading     bool `json:"upgrading,omitempty"`
	UpgradeStarts int  `json:"upgradeStarts,omitempty"`

	// Base is the part of gtid_executed that is not in the binlogs, read at the first start of a datadir. After a clone,
	// the whole history is only in the mysql.gtid_executed table (HA rule F12). If Base is nil, the GTID set cannot be
	// determined offline.
	Base *string `json:"base,omitempty"`
	// Logs is where a binlog scan starts (see LogMark). If it is nil, all binlogs are scanned.
	Logs *LogMark `json:"logs,omitempty"`
	// UUIDs counts the server_uuid changes of this incarnation (HA rules A1, F6). It forms the last eight hexadecimal
	// digits of the current UUID.
	UUIDs uint32 `json:"uuids,omitempty"`
	// BootID is instance.Config.BootID at the last start of mysqld.
	BootID string `json:"bootID,omitempty"`
	// RelayLogSuspect is true if the last received transactions may be missing. A replica acknowledges before its relay
	// log is on disk, so this is set after a node reset or a killed pod (HA rule A5b). It is also set if mysqld truncated
	// its relay logs or was started on unreadable ones. It is cleared when the instance has caught up with a source or
	// becomes the sole member, but never by a stop, however clean.
	RelayLogSuspect bool `json:"doubt,omitempty"`
	// WasPrimary is true if the primary role took effect and no receiver has been started since. Everything is then in the
	// binlog, which is synced before a transaction is sent or acknowledged.
	WasPrimary bool `json:"led,omitempty"`
	// MayHaveTail is true if the instance was ordered to be primary since a source was last seen to have all its
	// transactions. Its binlog may end in unacknowledged transactions, which mysqld would commit at startup.
	MayHaveTail bool `json:"tail,omitempty"`
	// Starting is true if mysqld was started and has not responded since. It may have committed its binlog tail (see
	// MayHaveTail) without opening the next file.
	Starting bool `json:"begun,omitempty"`
	// ReportedRelayGTIDs holds the GTIDs that an offline scan found only in the relay logs, until the running mysqld is
	// known to have them.
	ReportedRelayGTIDs string `json:"promised,omitempty"`
	// SkipReason explains why changes are missing although their GTIDs are present. It is empty if none are.
	SkipReason string `json:"hollow,omitempty"`
	// Rewind is an ordered rewind that has not finished.
	Rewind *Rewind `json:"rewind,omitempty"`
	// Lost is set from the order that replaces a datadir with errant transactions until that datadir is removed.
	Lost Lost `json:"lost,omitzero"`
	// Replaced is set from the order that replaces a complete datadir until that datadir is removed.
	Replaced bool `json:"replaced,omitempty"`
	// Clean is true from a clean stop of mysqld, followed by a volume sync, until its next start (HA rule M4).
	Clean bool `json:"clean,omitempty"`
	// Synced is true if mysqld did not stop cleanly, but all its writes were synced when the pod terminated gracefully. It
	// is cleared at the next start.
	Synced bool `json:"synced,omitempty"`
}

// Clone returns a deep copy.
func (r Record) Clone() Record {
	r.Order.InSync = slices.Clone(r.Order.InSync)
	r.Order.Members = slices.Clone(r.Order.Members)
	if r.Base != nil {
		r.Base = new(*r.Base)
	}
	if r.Logs != nil {
		r.Logs = new(*r.Logs)
	}
	if r.Rewind != nil {
		r.Rewind = new(*r.Rewind)
	}
	return r
}

// IsRelayLogSuspect reports whether the last received transactions may be missing, either because that is stored or
// because the node was reset or the pod killed since mysqld last started. It is false for a sole member, which could
// otherwise never reopen.
func (r Record) IsRelayLogSuspect(bootID string) bool {
	return !r.IsSoleMember() && (r.RelayLogSuspect || r.BootID != bootID && !r.Clean && !r.Synced && !r.WasPrimary)
}

// Wire converts the record for the protocol, given the current boot ID. A node reset is reported at once, although it
// is stored only when mysqld starts.
func (r Record) Wire(bootID string) *wire.Marker {
	o := r.Order
	return &wire.Marker{
		ClusterUid: r.ClusterUID, Incarnation: r.Incarnation, Initialized: r.Initialized,
		Epoch: o.Epoch, Revision: o.Revision, Primary: o.Primary, Role: o.Role,
		InSync: wireMembers(o.InSync), MinInSync: o.MinInSync,
		Members: wireMembers(o.Members), WaitFor: o.WaitFor, Open: o.Open,
		Drain: o.Drain, Acking: o.Acking, Source: o.Source, Series: r.Series, Doubt: r.Initialized && r.IsRelayLogSuspect(bootID), Hollow: r.SkipReason != "",
		Version: r.Version, Following: o.Following, Feed: o.Feed, SiteGroup: o.SiteGroup,
	}
}

// WithRole returns the record after a role order, which must have been accepted.
func (r Record) WithRole(o *wire.RoleOrder) Record {
	r.MayHaveTail = r.MayHaveTail || r.Order.Role == wire.Role_ROLE_PRIMARY || o.GetRole() == wire.Role_ROLE_PRIMARY
	r = r.withHeader(o.GetOrder())
	r.Order = Order{
		Epoch: r.Order.Epoch, Revision: r.Order.Revision, Primary: r.Order.Primary, Following: r.Order.Following, Role: o.GetRole(),
		InSync: members(o.GetInSync()), MinInSync: o.GetMinInSync(), SiteGroup: r.Order.SiteGroup,
	}
	switch o.GetRole() {
	case wire.Role_ROLE_PRIMARY:
		if r.IsSoleMember() {
			r.RelayLogSuspect, r.SkipReason, r.WasPrimary = false, "", true
		}
		r.Order.Members, r.Order.WaitFor, r.Order.Open = members(o.GetMembers()), o.GetWaitFor(), o.GetOpen()
		r.Order.Drain, r.Order.Feed = o.GetDrain(), o.GetFeed()
	case wire.Role_ROLE_REPLICA:
		r.Order.Source, r.Order.SourceHost, r.Order.SourcePort = o.GetSource(), o.GetSourceHost(), o.GetSourcePort()
		r.Order.Acking = o.GetAcking()
	case wire.Role_ROLE_FENCED, wire.Role_ROLE_UNSPECIFIED:
	}
	return r
}

// IsSoleMember reports whether this is the primary and the only member of the in-sync set. By definition, it then has
// every transaction that counts.
func (r Record) IsSoleMember() bool {
	set := r.Order.InSync
	return r.Order.Role == wire.Role_ROLE_PRIMARY && len(set) == 1 && set[0].Incarnation == r.Incarnation
}

// WithLost returns the record of a datadir that is about to be discarded, with its errant GTID set.
func (r Record) WithLost(gtid string) Record {
	r.Replaced = r.Replaced || r.Initialized
	if r.Initialized && gtid != "" {
		r.Lost = Lost{GTID: gtid, Name: fmt.Sprintf("%d-%s", r.Order.Epoch, r.Incarnation)}
	}
	return r
}

// KeepsOldData reports whether a discarded datadir may still exist. Release 0.5.0 recorded only Lost.
func (r Record) KeepsOldData() bool { return r.Replaced || r.Lost != (Lost{}) }

// WithNewData returns the record at the start of Initialize or Clone: the old data is discarded, and the new data is
// not complete yet.
func (r Record) WithNewData(o *wire.Order, incarnation string) Record {
	r = r.withHeader(o)
	// Keep only the header. An old in-sync set stored under the newest revision would be mistaken for the newest set.
	r.Order = Order{Epoch: r.Order.Epoch, Revision: r.Order.Revision, Primary: r.Order.Primary, Following: r.Order.Following}
	r.Series, r.Version, r.Converting, r.Upgrading, r.UpgradeStarts = "", "", false, false, 0
	r.Incarnation, r.Initialized, r.Base, r.Logs, r.UUIDs, r.BootID, r.Clean, r.Synced = incarnation, false, nil, nil, 0, "", false, false
	r.RelayLogSuspect, r.WasPrimary, r.MayHaveTail, r.Starting, r.ReportedRelayGTIDs, r.SkipReason, r.Rewind = false, false, false, false, "", "", nil
	return r
}

// WithStartOf returns the record before a mysqld of this version starts. It may convert the data even if it then fails.
func (r Record) WithStartOf(version string) Record {
	if r.Version != "" && r.Version != version {
		r.Upgrading, r.UpgradeStarts = true, 0
	}
	if r.Version = version; r.Upgrading {
		r.UpgradeStarts++
	}
	return r
}

// upgradeAttempts is how many starts must fail, because a single one may have been interrupted.
const upgradeAttempts = 3

// UpgradeFailed reports whether mysqld keeps failing to start on the data of another version.
func (r Record) UpgradeFailed() bool { return r.UpgradeStarts > upgradeAttempts }

func (r Record) withHeader(o *wire.Order) Record {
	r = r.Clone()
	r.ClusterUID = o.GetClusterUid()
	r.Order.Epoch, r.Order.Revision, r.Order.Primary = o.GetEpoch(), o.GetRevision(), o.GetPrimary()
	r.Order.Following, r.Order.SiteGroup = o.GetFollowing(), o.GetSiteGroup()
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
