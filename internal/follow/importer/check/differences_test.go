// SPDX-License-Identifier: Apache-2.0

package check

import (
	"fmt"
	"testing"
)

func TestDifferenceBlocksUntilItsObjectIsAccepted(t *testing.T) {
	const blocked = ": it differs; clone it, or add each name to spec.import.acceptDifferences"
	column := func(table string) Difference {
		return Difference{Object: []string{"shop", table, "c"}, Cause: "it differs", Remedy: "clone it"}
	}
	for accepted, want := range map[string]string{
		"*":        `["shop.a.c", "shop.ab.c"` + blocked + `] []`,
		"shop.a":   `["shop.a.c", "shop.ab.c"` + blocked + `] []`,
		"shop.a.c": `["shop.ab.c"` + blocked + `] [accepted for "shop.a.c": it differs]`,
		"shop.a.*": `["shop.ab.c"` + blocked + `] [accepted for "shop.a.c": it differs]`,
		"shop.*":   `[] [accepted for "shop.a.c", "shop.ab.c": it differs]`,
	} {
		if got := fmt.Sprint(Cluster{Accepted: []string{accepted}}.Review(column("a"), column("ab"))); got != want {
			t.Errorf("with %s, the findings are %s", accepted, got)
		}
	}
}
