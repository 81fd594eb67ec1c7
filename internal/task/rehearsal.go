// SPDX-License-Identifier: Apache-2.0

package task

// KindRehearsal restores into the work directory, and runs the cluster's statements there before and after an upgrade.
// Each RehearsalStep has its own container, because the last one needs another image.
const KindRehearsal Kind = "rehearsal"

// RehearsalStep is the part of a rehearsal that one container runs.
type RehearsalStep string

const (
	// StepRestore reads the samples and restores the copy. Only it has the store and the credentials of the cluster.
	StepRestore RehearsalStep = "restore"
	// StepBaseline runs the samples on the version of the data.
	StepBaseline RehearsalStep = "baseline"
	// StepUpgrade upgrades the copy, and runs the samples again.
	StepUpgrade RehearsalStep = "upgrade"
)

// The stages of KindRehearsal after the restore. StageComparing follows them.
const (
	StageMeasuring = "Measuring"
	StageUpgrading = "Upgrading"
)

// Rehearsal describes a rehearsal.
type Rehearsal struct {
	Step RehearsalStep `json:"step,omitempty"`
	// ReadReplicas run statements too.
	ReadReplicas []Instance `json:"readReplicas,omitempty"`
	// Fixed is Cluster.Settings.
	Fixed  map[string]string `json:"fixed,omitempty"`
	Before ServerSettings    `json:"before,omitzero"`
	After  ServerSettings    `json:"after,omitzero"`
}

// ServerSettings are the parts of spec.mysql that affect statements.
type ServerSettings struct {
	Variables  map[string]string `json:"variables,omitempty"`
	Components []string          `json:"components,omitempty"`
}

// MaxRehearsalFindings is how many findings a result lists.
const MaxRehearsalFindings = 25

// RehearsalResult has no literal of any statement, and no error text of the server. The API describes its fields.
type RehearsalResult struct {
	UpgradeSeconds int64              `json:"upgradeSeconds"`
	Coverage       RehearsalCoverage  `json:"coverage"`
	FindingCount   int64              `json:"findingCount,omitempty"`
	Fingerprint    string             `json:"fingerprint,omitempty"`
	Findings       []RehearsalFinding `json:"findings,omitempty"`
}

// RehearsalCoverage is how much of the workload was rehearsed.
type RehearsalCoverage struct {
	Statements          int64 `json:"statements,omitempty"`
	RehearsedStatements int64 `json:"rehearsedStatements,omitempty"`
	ComparedStatements  int64 `json:"comparedStatements,omitempty"`
	Executions          int64 `json:"executions,omitempty"`
	RehearsedExecutions int64 `json:"rehearsedExecutions,omitempty"`
	UnsampledExecutions int64 `json:"unsampledExecutions,omitempty"`
}

// RehearsalFinding is a statement that behaves differently on the new version.
type RehearsalFinding struct {
	Kind      string `json:"kind"`
	Database  string `json:"database,omitempty"`
	Digest    string `json:"digest"`
	Statement string `json:"statement"`
	Detail    string `json:"detail"`
}

// shortened returns what fits into a termination message, whose limit the five containers share. r may be nil.
func (r *RehearsalResult) shortened() *RehearsalResult {
	const findings, text = 3, 80
	if r == nil {
		return nil
	}
	short := *r
	short.Findings = nil
	for _, f := range r.Findings[:min(len(r.Findings), findings)] {
		f.Statement = truncate(f.Statement, text)
		short.Findings = append(short.Findings, f)
	}
	return &short
}
