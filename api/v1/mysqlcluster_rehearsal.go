// SPDX-License-Identifier: Apache-2.0

package v1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// RehearsalStatus is the latest rehearsal of an upgrade on a restored copy.
type RehearsalStatus struct {
	// request is the ID of the last request that was taken up.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Request string `json:"request,omitempty"`

	// automatic is true if an upgrade has started this rehearsal, and not that request.
	// +optional
	Automatic bool `json:"automatic,omitempty"`

	// fromVersion is the MySQL version of the data.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	FromVersion string `json:"fromVersion,omitempty"`

	// toVersion is the version, or the series, to which the copy is upgraded.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	ToVersion string `json:"toVersion,omitempty"`

	// basis is a hash of the versions and settings for which the result holds.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Basis string `json:"basis,omitempty"`

	// generation is the cluster's generation at the start.
	// +optional
	Generation int64 `json:"generation,omitempty"`

	// phase is Pending, Running, Completed or Failed.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	Phase RehearsalPhase `json:"phase,omitempty"`

	// message is the current step, or the cause of the failure.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Message string `json:"message,omitempty"`

	// startTime is when the rehearsal was asked for.
	// +optional
	StartTime metav1.Time `json:"startTime,omitzero"`

	// completionTime is when it ended.
	// +optional
	CompletionTime metav1.Time `json:"completionTime,omitzero"`

	// report is the result of a completed rehearsal. It has no literals.
	// +optional
	Report *RehearsalReport `json:"report,omitempty"`
}

// RehearsalPhase is the phase of a rehearsal.
type RehearsalPhase string

const (
	// RehearsalPending means that its Job has not been created.
	RehearsalPending RehearsalPhase = "Pending"
	// RehearsalRunning means that its Job exists.
	RehearsalRunning RehearsalPhase = "Running"
	// RehearsalCompleted means that it has a report, with or without findings.
	RehearsalCompleted RehearsalPhase = "Completed"
	// RehearsalFailed means that it has ended without a report.
	RehearsalFailed RehearsalPhase = "Failed"
)

// Active reports whether a rehearsal has begun and not ended. s may be nil.
func (s *RehearsalStatus) Active() bool {
	return s != nil && (s.Phase == RehearsalPending || s.Phase == RehearsalRunning)
}

// RehearsalReport is what a rehearsal has measured.
type RehearsalReport struct {
	// upgradeSeconds is how long the new version took to start on the copy.
	// +optional
	UpgradeSeconds int64 `json:"upgradeSeconds,omitempty"`

	// coverage is how much of the workload was rehearsed.
	// +optional
	Coverage RehearsalCoverage `json:"coverage,omitzero"`

	// findingCount is the number of findings, including those that are not listed.
	// +optional
	FindingCount int64 `json:"findingCount,omitempty"`

	// fingerprint identifies all findings for an acceptance.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Fingerprint string `json:"fingerprint,omitempty"`

	// findings are the statements that behave differently, the most frequent first.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=25
	// +optional
	Findings []RehearsalFinding `json:"findings,omitempty"`
}

// RehearsalCoverage counts the statements of the last seven days by their digests, and their executions.
type RehearsalCoverage struct {
	// statements is the number of different statements of clients.
	// +optional
	Statements int64 `json:"statements,omitempty"`

	// rehearsedStatements is how many of them ran on both versions.
	// +optional
	RehearsedStatements int64 `json:"rehearsedStatements,omitempty"`

	// comparedStatements is how many of those also had their results compared.
	// +optional
	ComparedStatements int64 `json:"comparedStatements,omitempty"`

	// executions is how often clients have run a statement.
	// +optional
	Executions int64 `json:"executions,omitempty"`

	// rehearsedExecutions is how many of them belong to the rehearsed statements.
	// +optional
	RehearsedExecutions int64 `json:"rehearsedExecutions,omitempty"`

	// unsampledExecutions is how many of them MySQL keeps no sample of, such as those of prepared statements.
	// +optional
	UnsampledExecutions int64 `json:"unsampledExecutions,omitempty"`
}

// RehearsalFinding is a statement that behaves differently on the new version.
type RehearsalFinding struct {
	// kind is NewError, OtherResult, MoreRowsRead or Timeout.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	Kind string `json:"kind,omitempty"`

	// database is the statement's default database.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Database string `json:"database,omitempty"`

	// digest is the beginning of its digest in performance_schema.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Digest string `json:"digest,omitempty"`

	// statement is its text without literals.
	// +kubebuilder:validation:MaxLength=512
	// +optional
	Statement string `json:"statement,omitempty"`

	// detail is the error's number and name, or the numbers of rows.
	// +kubebuilder:validation:MaxLength=256
	// +optional
	Detail string `json:"detail,omitempty"`
}
