// SPDX-License-Identifier: Apache-2.0

package volume

import "testing"

func TestHeadroomIsLowOnlyWhileSpaceIsConsumed(t *testing.T) {
	for name, c := range map[string]struct {
		first          int64
		then           Space
		low, exhausted bool
	}{
		"enough is left":          {900, Space{1000, 150}, false, false},
		"little is left":          {900, Space{1000, 149}, true, false},
		"half of that is left":    {900, Space{1000, 74}, true, true},
		"nearly full and idle":    {40, Space{1000, 39}, false, false},
		"nearly full and filling": {40, Space{1000, 9}, true, true},
		"expanded":                {900, Space{1500, 600}, false, false},
		"unknown":                 {900, Space{}, false, false},
	} {
		var h Headroom
		h.Observe(Space{1000, c.first})
		if low, exhausted := h.Observe(c.then); low != c.low || exhausted != c.exhausted {
			t.Errorf("%s: low %t and exhausted %t, want %t and %t", name, low, exhausted, c.low, c.exhausted)
		}
	}
}
