// SPDX-License-Identifier: Apache-2.0

package binloghold

import (
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

func TestReadReplicaHoldsBinlogsOnlyOnceItHasAnswered(t *testing.T) {
	executed, err := gtid.Parse("3e11fa47-71ca-11e1-9e33-c80aa9429562:1-5")
	if err != nil {
		t.Fatal(err)
	}
	got := withoutUnknownReadReplicas([]peer{{name: "db-1"}, {name: "db--read-0", executed: executed}, {name: "db--read-1"}})
	if len(got) != 2 || got[0].name != "db-1" || got[1].name != "db--read-0" {
		t.Errorf("peers = %v", got)
	}
}
