// SPDX-License-Identifier: Apache-2.0

package version

import (
	"strings"
	"testing"
)

func TestCheckChangeNamesTheRemedy(t *testing.T) {
	for name, c := range map[string]struct {
		data, to MySQL
		want     string
	}{
		"a later patch":              {MySQL{8, 0, 32}, MySQL{8, 0, 33}, ""},
		"an earlier patch of an LTS": {MySQL{8, 4, 2}, MySQL{8, 4, 0}, ""},
		"a late patch of 8.0":        {MySQL{8, 0, 44}, MySQL{8, 0, 35}, ""},
		"an early patch of 8.0":      {MySQL{8, 0, 33}, MySQL{8, 0, 32}, "keep 8.0.33 or a later version"},
		"8.0 to 8.4":                 {MySQL{8, 0, 32}, MySQL{8, 4, 0}, ""},
		"8.4 to 9.7":                 {MySQL{8, 4, 2}, MySQL{9, 7, 4}, ""},
		"a skipped series":           {MySQL{8, 0, 32}, MySQL{9, 7, 4}, "upgrade to 8.4 first"},
		"an earlier series":          {MySQL{8, 4, 0}, MySQL{8, 0, 44}, "use version 8.4.0, or restore a backup of MySQL 8.0"},
	} {
		err := CheckChange(c.data, c.to)
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: CheckChange() = %v, want %q", name, err, c.want)
		}
	}
}

func TestCloneGroupSeparatesEarlyPatchesOf80(t *testing.T) {
	for v, want := range map[MySQL]string{{8, 0, 32}: "8.0.32", {8, 0, 36}: "8.0.36", {8, 0, 37}: "8.0", {8, 4, 0}: "8.4"} {
		if got := v.CloneGroup(); got != want {
			t.Errorf("CloneGroup() of %s = %s, want %s", v, got, want)
		}
	}
}
