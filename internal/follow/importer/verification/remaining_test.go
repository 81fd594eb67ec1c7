// SPDX-License-Identifier: Apache-2.0

package verification

import (
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

func TestInterruptedComparisonStartsAgainAfterAChange(t *testing.T) {
	name, left := tables.Name{Database: "d", Table: "t"}, tables.Ranges{Key: "id", Conditions: []string{"id >= 7"}}
	for what, c := range map[string]struct {
		change func(*Results)
		want   int
	}{
		"DDL on another table": {func(r *Results) { r.Note("ALTER TABLE", tables.Name{Database: "d", Table: "u"}) }, 1},
		"DDL":                  {func(r *Results) { r.Note("ALTER TABLE", name) }, 0},
		"a restart":            {(*Results).Restart, 0},
	} {
		during, after := New(nil), New(nil)
		p := during.Begin()
		c.change(during)
		_, _ = p.SetRemaining(name, left), after.Begin().SetRemaining(name, left)
		c.change(after)
		for _, r := range []*Results{during, after} {
			if got := r.Begin().Remaining(name); len(got.Conditions) != c.want {
				t.Errorf("after %s, the comparison continues at %v", what, got)
			}
		}
	}
}
