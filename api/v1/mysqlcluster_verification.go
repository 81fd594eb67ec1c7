// SPDX-License-Identifier: Apache-2.0

package v1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// ConditionReplicasVerified indicates whether the replicas have the rows, definitions and accounts of the primary. It
// is absent without replicas and during an import, and does not affect Ready.
//   - True: a complete pass has found no difference on any replica. Reason ReplicasEqual.
//   - False: a replica differs. Reason ReplicaDiffers.
//   - Unknown: a replica has had no complete pass, or an object could not be compared. Reason NotVerifiedYet.
const ConditionReplicasVerified ConditionType = "ReplicasVerified"

// Reasons of ReplicasVerified.
const (
	// ReasonReplicasEqual means that every replica had the primary's data in its last complete pass.
	ReasonReplicasEqual Reason = "ReplicasEqual"
	// ReasonReplicaDiffers means that a replica has other data than the primary, and serves no reads. It is re-cloned if
	// another instance agrees with the primary. Otherwise find out which copy is right. If it is the primary's, run the
	// command in the message. If it is the replica's, promote that with --force.
	ReasonReplicaDiffers Reason = "ReplicaDiffers"
	// ReasonNotVerifiedYet means that a replica has not been compared completely. The message says what that waits for.
	ReasonNotVerifiedYet Reason = "NotVerifiedYet"
)

// VerificationStatus is the result of comparing the replicas with the primary.
type VerificationStatus struct {
	// verifiedTime is the start of the last complete pass in which every replica had the primary's data.
	// +optional
	VerifiedTime *metav1.Time `json:"verifiedTime,omitempty"`

	// percent is the estimated progress of a running pass.
	// +optional
	Percent *int32 `json:"percent,omitempty"`

	// answered is the ID of the last verify request that has ended.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Answered string `json:"answered,omitempty"`

	// incomplete says why that request has not compared everything.
	// +kubebuilder:validation:MaxLength=512
	// +optional
	Incomplete string `json:"incomplete,omitempty"`

	// differences lists the replicas that differ, and those that did within the last day.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=48
	// +optional
	Differences []ReplicaDifference `json:"differences,omitempty"`
}

// ReplicaDifference is a replica whose data differs from the primary's.
type ReplicaDifference struct {
	MemberStatus `json:",inline"`

	// objects names up to ten tables, other definitions and accounts, each with the kind of its difference.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=10
	// +kubebuilder:validation:items:MaxLength=512
	// +optional
	Objects []string `json:"objects,omitempty"`

	// cleanTime is the start of its last pass without a difference. Its later backups are marked.
	// +optional
	CleanTime *metav1.Time `json:"cleanTime,omitempty"`

	// repairFrom is the primary from which it is to be re-cloned. It is empty while its data is kept.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	RepairFrom string `json:"repairFrom,omitempty"`

	// accepted is true if the user has allowed the repair. Otherwise it lapses if the evidence for it does.
	// +optional
	Accepted bool `json:"accepted,omitempty"`

	// endTime is when it was re-cloned, removed, promoted or found equal.
	// +optional
	EndTime *metav1.Time `json:"endTime,omitempty"`
}

// Differences returns the replicas that differ now.
func (s *MySQLClusterStatus) Differences() (current []ReplicaDifference) {
	if s.Verification == nil {
		return nil
	}
	for _, d := range s.Verification.Differences {
		if d.EndTime == nil && (s.HA == nil || d.Name != s.HA.Primary) {
			current = append(current, d)
		}
	}
	return current
}

// SiteDiffers reports whether this is a standby with other data than the primary site.
func (s *MySQLClusterStatus) SiteDiffers() bool { return s.Sites != nil && s.Sites.DiffersSince != nil }

// Differs reports whether a replica differs, and whether it is to be re-cloned. An empty incarnation is unknown.
func (s *MySQLClusterStatus) Differs(instance, incarnation string) (differs, repair bool) {
	for _, d := range s.Differences() {
		if d.Name == instance && (incarnation == "" || incarnation == d.Incarnation) {
			return true, incarnation != "" && s.HA != nil && d.RepairFrom == s.HA.Primary
		}
	}
	return false, false
}
