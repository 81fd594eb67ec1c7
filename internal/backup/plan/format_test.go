// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

func TestBackupsOfOneSecondAreOrderedByContent(t *testing.T) {
	upTo := func(n string) gtid.Set { return gtid.MustParse("3e11fa47-71ca-11e1-9e33-c80aa9429562:1-" + n) }
	ordered := []Manifest{
		{ID: "e", GTIDSet: upTo("5")},
		{ID: "d", GTIDSet: upTo("5"), Parent: "e"},
		{ID: "c", GTIDSet: upTo("6"), Parent: "d"},
		{ID: "b", GTIDSet: upTo("4"), Epoch: 1},
		{ID: "a", GTIDSet: upTo("3"), Time: time.Unix(1, 0)},
	}
	for i, older := range ordered {
		for _, newer := range ordered[i+1:] {
			if older.Compare(newer) >= 0 || newer.Compare(older) <= 0 {
				t.Errorf("%s does not precede %s", older.ID, newer.ID)
			}
		}
	}
}
