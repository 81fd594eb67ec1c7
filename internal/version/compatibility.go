// SPDX-License-Identifier: Apache-2.0

package version

// Evidence says how it is known that a combination of versions works.
type Evidence string

const (
	// EvidenceRun means that the end-to-end tests of this repository have passed on it.
	EvidenceRun Evidence = "run"
	// EvidenceNone means that it is accepted, and that nobody here has tried it.
	EvidenceNone Evidence = "not run"
)

// And returns what is known of two things together: no more than of the one that is known less.
func (e Evidence) And(other Evidence) Evidence {
	if e == EvidenceRun && other == EvidenceRun {
		return EvidenceRun
	}
	return EvidenceNone
}

// OldestKubernetes is the oldest Kubernetes whose API server understands every rule of the custom resource definitions:
// it is the first that lets a rule speak of an old value that may be absent (optionalOldSelf).
const OldestKubernetes = "1.30"

// Tried is a version, or a range of them, and what is known of it.
type Tried struct {
	Versions string
	Evidence Evidence
}

// Edge is a release that may be replaced by a newer one in place.
type Edge struct {
	From     string
	Evidence Evidence
}

// Release is what one release of the operator works with.
type Release struct {
	Version    string
	Kubernetes []Tried
	MySQL      []Tried
	Replaces   []Edge // releases that it may be installed over while databases run
}

// Releases returns every release of the operator, the newest first. Whoever makes a release adds it, and writes
// EvidenceRun only for what was run: people plan upgrades by this table.
func Releases() []Release {
	kubernetes := []Tried{{"1.37", EvidenceRun}, {OldestKubernetes + " to 1.36", EvidenceNone}}
	// Debian's build of 9.7 and conda-forge's of 8.4 can be had where this project is developed.
	mysql := []Tried{{"9.7.4", EvidenceRun}, {"other 9.7.x", EvidenceNone}, {"8.4.2", EvidenceRun}, {"other 8.4.x", EvidenceNone}}
	return []Release{
		{
			Version: "0.3.0", Kubernetes: kubernetes, Replaces: []Edge{{"0.2.0", EvidenceNone}},
			MySQL: []Tried{{"9.7.4", EvidenceRun}, {"other 9.7.x", EvidenceNone}, {"8.4.x", EvidenceNone}},
		},
		{Version: "0.2.0", Kubernetes: kubernetes, MySQL: mysql, Replaces: []Edge{{"0.1.0", EvidenceRun}}},
		{Version: "0.1.0", Kubernetes: kubernetes, MySQL: []Tried{{"9.7.4", EvidenceRun}, {"other 9.7.x", EvidenceNone}, {"8.4.x", EvidenceNone}}},
	}
}
