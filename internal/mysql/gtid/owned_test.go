// SPDX-License-Identifier: Apache-2.0

package gtid

import (
	"testing"
)

func TestWithoutOwners(t *testing.T) {
	const a, b = "aff4ed5c-032b-11f2-a0cf-02fc00000001", "26633938-dd0c-3dc2-3504-813000000000"
	for _, c := range [][2]string{
		{"", ""},
		{a + ":7#33:8#34#35:blue:1#2", a + ":7:8:blue:1"},
		{a + ":7#33" + b + ":1#9", a + ":7," + b + ":1"},
		{b + ":1-9,\n" + a + ":7", b + ":1-9,\n" + a + ":7"},
	} {
		if got := WithoutOwners(c[0]); got != c[1] {
			t.Errorf("WithoutOwners(%q) = %q, want %q", c[0], got, c[1])
		}
	}
}
