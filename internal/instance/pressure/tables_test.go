// SPDX-License-Identifier: Apache-2.0

package pressure

import (
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

func TestTableCachesFollowTheSizeOfTheirTables(t *testing.T) {
	const most, allowed = 1024, 160 * miB
	for name, c := range map[string]struct {
		size, open, mebibytes int64
		want                  mycnf.TableCaches
	}{
		"no tables":                     {1024, 0, 0, mycnf.TableCaches{Open: 1024, Definitions: 1280}},
		"small tables":                  {1024, 1024, 130, mycnf.TableCaches{Open: 1024, Definitions: 1280}},
		"large tables":                  {1024, 100, 200, mycnf.TableCaches{Open: 64, Definitions: 400}},
		"open tables keep definitions":  {1024, 1000, 320, mycnf.TableCaches{Open: 250, Definitions: 1250}},
		"huge tables":                   {64, 20, 900, mycnf.TableCaches{Open: leastTables, Definitions: 400}},
		"they fit":                      {64, 64, 150, mycnf.TableCaches{Open: 64, Definitions: 400}},
		"small tables have taken over":  {64, 64, 5, mycnf.TableCaches{Open: 1024, Definitions: 1280}},
		"the memory limit was lowered":  {2048, 2048, 100, mycnf.TableCaches{Open: 1024, Definitions: 1280}},
		"large tables have been closed": {64, 1, 3, mycnf.TableCaches{Open: 80, Definitions: 400}},
	} {
		state := tables{sizes: mycnf.TableCaches{Open: c.size}, open: c.open, bytes: c.mebibytes * miB}
		if got := state.fit(most, allowed); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}
