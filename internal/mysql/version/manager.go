// SPDX-License-Identifier: Apache-2.0

package version

import (
	"fmt"
	"slices"
	"strings"
)

// IsEarlierManager reports whether an instance manager belongs to an earlier minor release than the operator.
func IsEarlierManager(release string) bool { return precedes(release, Releases()[0].Version) }

// SupportsManager reports whether an instance manager belongs to the previous minor release or a later one.
func SupportsManager(release string) bool {
	if release == "" {
		return true
	}
	all := Releases()
	previous := slices.IndexFunc(all, func(r Release) bool { return IsEarlierManager(r.Version) })
	return !precedes(release, all[max(previous, 0)].Version)
}

// precedes compares minor releases. It is false for a development build, and for an instance that has not reported.
func precedes(release, other string) bool {
	own := minorRelease(release)
	return own != nil && slices.Compare(own, minorRelease(other)) < 0
}

func minorRelease(release string) []int {
	var major, minor int
	if _, err := fmt.Sscanf(strings.TrimPrefix(release, "v"), "%d.%d", &major, &minor); err != nil {
		return nil
	}
	return []int{major, minor}
}
