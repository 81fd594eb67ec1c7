// SPDX-License-Identifier: Apache-2.0

package tables

import (
	"slices"
	"testing"
)

func TestRangesCoverEveryKeyOnce(t *testing.T) {
	for _, c := range []struct {
		lowest, highest string
		want            []string
	}{
		{"", "", nil},
		{"7", "7", nil},
		{"-4", "4", []string{"TRUE AND k < -1", "k >= -1 AND k < 2", "k >= 2"}},
		{"18446744073709551614", "18446744073709551615", []string{"TRUE AND k < 18446744073709551615", "k >= 18446744073709551615"}},
	} {
		if got := ranges("k", c.lowest, c.highest, 3); !slices.Equal(got, c.want) {
			t.Errorf("from %q to %q: %q, want %q", c.lowest, c.highest, got, c.want)
		}
	}
}
