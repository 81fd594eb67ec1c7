// SPDX-License-Identifier: Apache-2.0

package v1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// SitesSpec makes a cluster one of two sites, of which one accepts writes. See docs/sites.md.
//
// +kubebuilder:validation:XValidation:rule="self.peers.all(p, p.name != self.self)",message="two sites cannot have one name; self is this site, and peers names the other",fieldPath=".peers"
// +kubebuilder:validation:XValidation:rule="self.primary.site == self.self || self.peers.exists(p, p.name == self.primary.site)",message="primary.site must be self or the name of the peer",fieldPath=".primary.site"
// +kubebuilder:validation:XValidation:rule="self.group == oldSelf.group && self.self == oldSelf.self",message="group and self cannot be changed; create another cluster"
// +kubebuilder:validation:XValidation:rule="self.primary.term >= oldSelf.primary.term",message="the term cannot be lowered; to go back to the other site, name it with a higher term",fieldPath=".primary.term"
// +kubebuilder:validation:XValidation:rule="self.primary.term != oldSelf.primary.term || self.primary.site == oldSelf.primary.site",message="another primary site needs a higher term",fieldPath=".primary.term"
// +kubebuilder:validation:XValidation:rule="!has(self.force) || self.force.term == self.primary.term",message="force.term must equal primary.term; remove force unless this promotion is to be forced",fieldPath=".force"
// +kubebuilder:validation:XValidation:rule="!has(self.rebuild) || self.rebuild.term == self.primary.term",message="rebuild.term must equal primary.term; remove rebuild unless the standby's data is to be replaced",fieldPath=".rebuild"
// +kubebuilder:validation:XValidation:rule="!has(self.delay) || self.peers.all(p, has(p.archive))",message="delay needs the peer's archive, which holds the transactions meanwhile",fieldPath=".delay"
type SitesSpec struct {
	// group names the pair of sites. It is the same at both.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	// +required
	Group string `json:"group,omitempty"`

	// self is the name of this site.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	// +required
	Self string `json:"self,omitempty"`

	// primary is the site that should accept writes. To switch over, name the other site with a higher term at both.
	// +required
	Primary SiteTerm `json:"primary,omitzero"`

	// peers has one entry, which says how to reach the other site.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=1
	// +listType=atomic
	// +required
	Peers []SitePeer `json:"peers,omitempty"`

	// service configures the Service <name>-source, to which the other site's stream connects.
	// +optional
	Service ServiceSpec `json:"service,omitzero"`

	// delay keeps this site behind the other while it is the standby, from 1s to 24h. A promotion ends the delay.
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('1s') && duration(self) <= duration('24h')",message="delay must be between 1s and 24h, for example 1h"
	// +optional
	Delay *metav1.Duration `json:"delay,omitempty"`

	// force promotes primary.site without the other site. Transactions that have not arrived are lost, and both sites
	// accept writes unless the other one is down, is fenced or has the same primary and force, which make it read-only.
	// It promotes no MySQLCluster that is created with it.
	// +optional
	Force *SiteForce `json:"force,omitzero"`

	// rebuild backs up the standby, and then replaces its data with a copy of the primary site's. It acts once, and not
	// at the primary site or if the MySQLCluster is created with it.
	// +optional
	Rebuild *SiteRebuild `json:"rebuild,omitzero"`
}

// SiteTerm is a period in which one site may accept writes.
type SiteTerm struct {
	// site is the name of that site.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	// +required
	Site string `json:"site,omitempty"`

	// term numbers the period. It can only be raised.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000000000
	// +required
	Term int64 `json:"term,omitempty"`
}

// SitePeer is the other site. With both stream and archive, the archive is used while the stream fails.
//
// +kubebuilder:validation:XValidation:rule="has(self.stream) || has(self.archive)",message="set stream, archive or both"
type SitePeer struct {
	// name is the other site's self.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	// +required
	Name string `json:"name,omitempty"`

	// stream connects to the other site directly.
	// +optional
	Stream *SiteStream `json:"stream,omitzero"`

	// archive reads the other site's backups and archived binlogs.
	// +optional
	Archive *SiteArchive `json:"archive,omitzero"`
}

// SiteStream is the address of the other site's Service <name>-source.
type SiteStream struct {
	// host is a DNS name or an IP address.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.matches('^([-.a-zA-Z0-9]+|[0-9a-fA-F]*:[0-9a-fA-F]*:[0-9a-fA-F:.]*)$')",message="host must be a DNS name or an IP address, without a port"
	// +required
	Host string `json:"host,omitempty"`

	// port is 7306 by default.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	// +optional
	Port int32 `json:"port,omitempty"`

	// secretRef names the link Secret. Its entry "key" has at least 32 random characters, and is the same at both sites.
	// Whoever has it can read all data.
	// +required
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Link Secret"
	SecretRef ObjectReference `json:"secretRef,omitzero"`
}

// SiteArchive is where the other site stores its backups.
type SiteArchive struct {
	// storagePath is the other site's spec.backup.storagePath.
	// +required
	StoragePath StoragePath `json:"storagePath,omitempty"`

	// sourceCluster is the other site's MySQLCluster, as NAMESPACE/NAME.
	// +kubebuilder:validation:MinLength=3
	// +kubebuilder:validation:MaxLength=104
	// +kubebuilder:validation:Pattern=`^[a-z0-9][-a-z0-9]*/[a-z][-a-z0-9]*$`
	// +required
	SourceCluster string `json:"sourceCluster,omitempty"`

	StorageAccess `json:",inline"`
}

// SiteForce requests a forced promotion.
type SiteForce struct {
	// term must equal primary.term.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000000000
	// +required
	Term int64 `json:"term,omitempty"`

	// beforeGTID makes the standby stop before this transaction, written as UUID:NUMBER.
	// +kubebuilder:validation:MaxLength=96
	// +kubebuilder:validation:XValidation:rule="self.matches('^[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}(:[a-zA-Z_][a-zA-Z0-9_]{0,31})?:[1-9][0-9]{0,17}$')",message="beforeGTID must be one transaction, written as UUID:NUMBER, not a set or a range"
	// +optional
	BeforeGTID string `json:"beforeGTID,omitempty"`
}

// SiteRebuild requests a rebuild of the standby.
type SiteRebuild struct {
	// term must equal primary.term.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000000000
	// +required
	Term int64 `json:"term,omitempty"`
}

// SiteRole is what a site does.
// +kubebuilder:validation:MaxLength=32
type SiteRole string

const (
	// SitePrimary accepts writes.
	SitePrimary SiteRole = "Primary"
	// SiteClosing has stopped its writes for a switchover, which can still be aborted.
	SiteClosing SiteRole = "Closing"
	// SiteStandby is read-only, and follows the other site if it can.
	SiteStandby SiteRole = "Standby"
	// SiteForcing applies what it can still get, before a forced promotion.
	SiteForcing SiteRole = "Forcing"
	// SiteRebuilding is a standby whose data is being backed up and replaced.
	SiteRebuilding SiteRole = "Rebuilding"
)

// SiteSuspension is why a site has stopped its writes without a report from the other.
// +kubebuilder:validation:MaxLength=32
type SiteSuspension string

const (
	// SuspendedByForce means that the site's spec forces a higher term of the other site.
	SuspendedByForce SiteSuspension = "Force"
	// SuspendedByWaking means that the site woke from hibernation with a spec that names the other site.
	SuspendedByWaking SiteSuspension = "Waking"
)

// SitesStatus is the state of this site, and what it knows about the other.
type SitesStatus struct {
	// role is Primary, Closing, Standby, Forcing or Rebuilding.
	// +optional
	Role SiteRole `json:"role,omitempty"`

	// roleTime is when the role began.
	// +optional
	RoleTime metav1.Time `json:"roleTime,omitzero"`

	// primary is the newest term that this site knows. It is absent until the sites have agreed on one.
	// +optional
	Primary SiteTerm `json:"primary,omitzero"`

	// suspendedBy is Force or Waking while this site holds the term but is read-only, because its spec suggests that
	// the other site has been promoted.
	// +optional
	SuspendedBy SiteSuspension `json:"suspendedBy,omitempty"`

	// peerRole is the role that the other site last reported.
	// +optional
	PeerRole SiteRole `json:"peerRole,omitempty"`

	// contactTime is when the other site last reported. It and the figures below are updated every ten seconds.
	// +optional
	ContactTime *metav1.Time `json:"contactTime,omitempty"`

	// transport is Stream or Archive while the standby follows.
	// +kubebuilder:validation:MaxLength=16
	// +optional
	Transport string `json:"transport,omitempty"`

	// lagSeconds is the age of the oldest transaction that the standby lacks. While that is unknown, it is
	// absent for a minute, and then a lower bound.
	// +optional
	LagSeconds *int64 `json:"lagSeconds,omitempty"`

	// missingTransactions counts what the primary site is known to have and the standby lacks. It is absent until both
	// have data.
	// +optional
	MissingTransactions *int64 `json:"missingTransactions,omitempty"`

	// divergedGTIDSet is what the standby has and the primary site lacks.
	// +kubebuilder:validation:MaxLength=65536
	// +optional
	DivergedGTIDSet string `json:"divergedGTIDSet,omitempty"`

	// differsSince is present at a standby whose data was found to differ from the primary site's. It serves no reads,
	// and its backups since this time are marked. It is the start of its last clean pass, or else its creation.
	// +optional
	DiffersSince *metav1.Time `json:"differsSince,omitempty"`

	// differentPasswords names up to 32 accounts whose Secrets differ between the sites.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:MaxLength=512
	// +optional
	DifferentPasswords []string `json:"differentPasswords,omitempty"`

	// unfinished names the other site's unverified automatic indexes and, after a forced promotion, the staging
	// databases of its table restores. The primary site lists them until they are gone.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:MaxLength=64
	// +optional
	Unfinished []string `json:"unfinished,omitempty"`

	// rebuildBackup is the MySQLBackup with this site's data from before its last rebuild.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	RebuildBackup string `json:"rebuildBackup,omitempty"`

	// peerGTIDSet is what the other site last reported to have.
	// +kubebuilder:validation:MaxLength=65536
	// +optional
	PeerGTIDSet *string `json:"peerGTIDSet,omitempty"`

	// closedGTIDSet is what this site had when it was first seen to be read-only.
	// +kubebuilder:validation:MaxLength=65536
	// +optional
	ClosedGTIDSet *string `json:"closedGTIDSet,omitempty"`

	// localGTIDSet has the no-op transactions that this site's instances have committed since.
	// +kubebuilder:validation:MaxLength=65536
	// +optional
	LocalGTIDSet string `json:"localGTIDSet,omitempty"`

	// timeline identifies the data that these two sets describe.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Timeline string `json:"timeline,omitempty"`

	// sourceTimeline identifies the data of the primary site that this standby last saw. If that site is recreated with
	// other data, only a forced promotion opens either site.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	SourceTimeline string `json:"sourceTimeline,omitempty"`

	// ticket is what the other site must repeat to confirm a term. It keeps an old confirmation from opening this site.
	// +kubebuilder:validation:MaxLength=128
	// +optional
	Ticket string `json:"ticket,omitempty"`

	// peerTicket is the ticket of the other site.
	// +kubebuilder:validation:MaxLength=128
	// +optional
	PeerTicket string `json:"peerTicket,omitempty"`

	// forcedTerm is the force.term that has been carried out or ignored.
	// +optional
	ForcedTerm int64 `json:"forcedTerm,omitempty"`

	// rebuiltTerm is the rebuild.term that has been carried out or ignored.
	// +optional
	RebuiltTerm int64 `json:"rebuiltTerm,omitempty"`

	// abortedTerm is the last term whose switchover was aborted.
	// +optional
	AbortedTerm int64 `json:"abortedTerm,omitempty"`

	// abortCause is why it was aborted.
	// +kubebuilder:validation:MaxLength=2048
	// +optional
	AbortCause string `json:"abortCause,omitempty"`
}
