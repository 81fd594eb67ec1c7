// SPDX-License-Identifier: Apache-2.0

package grants

import (
	"maps"
	"slices"
	"strings"
	"testing"
)

func TestAccessEndsTheSessionsOfAccountsThatWereLost(t *testing.T) {
	shop, manual := Login{Name: "shop", Host: "%", ID: "1"}, Login{Name: "manual", Host: "%"}
	for name, test := range map[string]struct {
		after []Login
		want  [3]string // at the next three checks
	}{
		"unchanged":            {[]Login{shop, manual}, [3]string{}},
		"made with SQL":        {[]Login{shop}, [3]string{}},
		"adopted":              {[]Login{shop, {Name: "manual", Host: "%", ID: "2"}}, [3]string{}},
		"dropped":              {[]Login{manual}, [3]string{"shop", "shop"}},
		"locked":               {[]Login{{Name: "shop", Host: "%", ID: "1", Locked: true}}, [3]string{"shop", "shop"}},
		"extended":             {[]Login{{Name: "shop", Host: "%", ID: "1", Expires: 101}}, [3]string{}},
		"expired":              {[]Login{{Name: "shop", Host: "%", ID: "1", Expires: 100}}, [3]string{"shop", "shop", "shop"}},
		"expired for one host": {[]Login{{Name: "shop", Host: "%", ID: "1", Expires: 100}, {Name: "shop", Host: "10.%"}}, [3]string{"shop"}},
		"created again":        {[]Login{{Name: "shop", Host: "%", ID: "2"}}, [3]string{"shop"}},
		"other host left":      {[]Login{{Name: "shop", Host: "10.%"}}, [3]string{"shop"}},
	} {
		_, access := Access{}.Next([]Login{shop, manual}, 100)
		for i, want := range test.want {
			var end map[string]bool
			end, access = access.Next(test.after, 100)
			if got := strings.Join(slices.Sorted(maps.Keys(end)), " "); got != want {
				t.Errorf("%s: check %d ends the sessions of %q, want %q", name, i, got, want)
			}
		}
	}
}
