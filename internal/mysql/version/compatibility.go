// SPDX-License-Identifier: Apache-2.0

package version

// Evidence says how it is known that a combination of versions works.
type Evidence string

const (
	// EvidenceRun means that the end-to-end tests of this repository have passed on it.
	EvidenceRun Evidence = "run"
	// EvidenceNone means that it is accepted but has not been tested.
	EvidenceNone Evidence = "not run"
)

// And returns the evidence for a combination, which is the weaker of the two.
func (e Evidence) And(other Evidence) Evidence {
	if e == EvidenceRun && other == EvidenceRun {
		return EvidenceRun
	}
	return EvidenceNone
}

// OldestKubernetes is the oldest version whose API server supports every rule in the CRDs. It is the first with
// optionalOldSelf.
const OldestKubernetes = "1.30"

// Tried is a version or version range with its test evidence.
type Tried struct {
	Versions string
	Evidence Evidence
}

// Edge is a release that can be upgraded in place.
type Edge struct {
	From     string
	Evidence Evidence
}

// Release is what one release of the operator works with.
type Release struct {
	Version    string
	Kubernetes []Tried
	MySQL      []Tried
	Replaces   []Edge // releases that can be upgraded to it while databases run
}

// Releases returns every release of the operator, newest first. Add each new release here, and use EvidenceRun only
// for what was run: users plan upgrades with this table.
func Releases() []Release {
	kubernetes := []Tried{{"1.37", EvidenceRun}, {OldestKubernetes + " to 1.36", EvidenceNone}}
	// The tests use Debian's build of 9.7 and conda-forge's builds of 8.4 and 8.0.
	mysql := []Tried{
		{"9.7.4", EvidenceRun},
		{"other 9.7.x", EvidenceNone},
		{"8.4.2", EvidenceRun},
		{"other 8.4.x", EvidenceNone},
		{"8.0.32", EvidenceRun},
		{"later 8.0.x", EvidenceNone},
	}
	return []Release{
		{Version: "0.6.0", Kubernetes: kubernetes, MySQL: mysql, Replaces: []Edge{{"0.5.0", EvidenceRun}}},
		{Version: "0.5.0", Kubernetes: kubernetes, MySQL: mysql},
	}
}
