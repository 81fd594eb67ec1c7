// SPDX-License-Identifier: Apache-2.0

package supply

import (
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

func TestNextSupplierHasTheEarliestWantedTransaction(t *testing.T) {
	set := func(numbers string) gtid.Set {
		if numbers == "" {
			return gtid.Set{}
		}
		return gtid.MustParse("3e11fa47-71ca-11e1-9e33-c80aa9429562:" + numbers)
	}
	spans := Spans{Archive: {set("1-10"), set("1-50")}, "db-1": {set("1-40"), set("1-70")}, "db-2": {set("1-80"), set("1-99")}, "hollow": {}}
	for wanted, c := range map[string]struct{ next, unavailable string }{
		"11-60": {Archive, ""}, "41-60": {"db-1", ""}, "85-90": {"db-2", ""}, "5-60": {Archive, "5-10"}, "61-90": {"db-1", "71-80"}, "100": {"", "100"},
	} {
		if next, _ := spans.Next(set(wanted)); next != c.next || !spans.Unavailable(set(wanted)).Equal(set(c.unavailable)) {
			t.Errorf("%s: next is %q, and %s are unavailable", wanted, next, spans.Unavailable(set(wanted)))
		}
	}
}
