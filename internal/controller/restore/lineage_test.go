// SPDX-License-Identifier: Apache-2.0

package restore

import (
	"slices"
	"strconv"
	"testing"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

func TestInPlaceRestoresRememberTheReplacedData(t *testing.T) {
	f := serving()
	f.Pods = nil
	var origin *mysqlv1.OriginStatus
	var replaced []string
	for n := range maxEarlier + 3 {
		before := inPlace(mysqlv1.RestoreStopping)
		before.Origin, before.HA.ClusterUID = origin, strconv.Itoa(n)
		origin = Advance(before, f).Origin
		if want := replaced[max(0, n-maxEarlier):]; !slices.Equal(origin.EarlierClusterUIDs, want) {
			t.Fatalf("after restore %d: %q, want %q", n, origin.EarlierClusterUIDs, want)
		}
		replaced = append(replaced, strconv.Itoa(n))
	}
}
