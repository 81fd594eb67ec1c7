// SPDX-License-Identifier: Apache-2.0

package tables

import (
	"bytes"
	"testing"
)

func TestOnlyDenseIntegersAreSkipped(t *testing.T) {
	for _, c := range []struct{ dataType, from, before, want string }{
		{"int", "1000", "900", "800"},
		{"bigint", "-150", "50", "150"},
		{"int", "1000", "799", ""},
		{"bigint", "18446744073709551615", "18446744073709551515", ""},
		{"bigint", "-9223372036854775708", "-9223372036854775808", ""},
		{"varchar", "1000", "900", ""},
		{"decimal", "1000", "900", ""},
	} {
		k := key{parts: []keyPart{{dataType: c.dataType}}}
		got := k.skipDense(Span{From: Bound{[]byte(c.from)}, Before: Bound{[]byte(c.before)}}, 100)
		if string(bytes.Join(got, nil)) != c.want {
			t.Errorf("after 100 rows from %s %s to %s: %q, want %q", c.dataType, c.from, c.before, got, c.want)
		}
	}
}
