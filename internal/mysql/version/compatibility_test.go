// SPDX-License-Identifier: Apache-2.0

package version

import (
	"slices"
	"strings"
	"testing"
)

func TestEvidenceAndReturnsWeaker(t *testing.T) {
	for name, c := range map[string]struct{ one, other, want Evidence }{
		"both were run":    {EvidenceRun, EvidenceRun, EvidenceRun},
		"one was not run":  {EvidenceRun, EvidenceNone, EvidenceNone},
		"the other was":    {EvidenceNone, EvidenceRun, EvidenceNone},
		"neither was run":  {EvidenceNone, EvidenceNone, EvidenceNone},
		"nothing is known": {"", EvidenceRun, EvidenceNone},
	} {
		t.Run(name, func(t *testing.T) {
			if got := c.one.And(c.other); got != c.want {
				t.Errorf("%q.And(%q) = %q, want %q", c.one, c.other, got, c.want)
			}
		})
	}
}

// TestReleasesFormOneChain fails if a release replaces one that does not exist or is not older, which would give OLM
// and users a dead upgrade path.
func TestReleasesFormOneChain(t *testing.T) {
	releases := Releases()
	for i, r := range releases {
		for _, edge := range r.Replaces {
			if !slices.ContainsFunc(releases[i+1:], func(older Release) bool { return older.Version == edge.From }) {
				t.Errorf("%s replaces %s, which is no older release", r.Version, edge.From)
			}
		}
		if last := i == len(releases)-1; last != (len(r.Replaces) == 0) {
			t.Errorf("%s replaces %v: only the first release replaces none", r.Version, r.Replaces)
		}
	}
}

// TestReleasesCoverSupportedSeries fails if a supported series is missing from the newest release.
func TestReleasesCoverSupportedSeries(t *testing.T) {
	r := Releases()[0]
	for _, series := range SupportedSeries() {
		if !slices.ContainsFunc(r.MySQL, func(m Tried) bool { return strings.Contains(m.Versions, series+".") }) {
			t.Errorf("release %s says nothing about MySQL %s", r.Version, series)
		}
	}
}
