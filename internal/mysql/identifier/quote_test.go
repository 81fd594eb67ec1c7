// SPDX-License-Identifier: Apache-2.0

package identifier

import (
	"testing"
)

func TestQuoteKeepsNamesAsText(t *testing.T) {
	for want, parts := range map[string][]string{
		"`orders`":         {"orders"},
		"`a.b`":            {"a.b"},
		"`shop`.`a``; --`": {"shop", "a`; --"},
	} {
		if got := Quote(parts...); got != want {
			t.Errorf("Quote(%q) = %s, want %s", parts, got, want)
		}
	}
}
