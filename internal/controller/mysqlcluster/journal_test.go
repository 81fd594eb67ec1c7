// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"strings"
	"testing"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
)

func TestJournalExplainsPrimaryChange(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 3)
	e.request(mysqlv1.PromoteRequest{ID: "r1", Object: string(e.get().UID), Instance: "c-1"})
	status := e.get().Status
	for _, d := range status.Decisions {
		if d.Epoch != status.HA.Epoch || d.Primary != "c-1" || len(d.Instances) == 0 {
			continue
		}
		if len(d.Because) == 0 || len(d.Instances) != 3 || !strings.HasPrefix(d.Instances[0].Said, "Running as Primary of epoch 1, GTIDs ") {
			t.Errorf("the journal says %+v, want why, and what each of the three said", d)
		}
		return
	}
	t.Errorf("no decision made c-1 the primary: %+v", status.Decisions)
}

// The journal is written together with the HA state.
func TestLongMessagesDoNotBlockStoringADecision(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 2)
	long := strings.Repeat("ä\xff", 5000)
	e.r.Plan = func(v planner.View) planner.Decision {
		ha := v.HA.Clone()
		ha.Epoch++
		d := planner.Decision{Reason: planner.ReasonElecting, Persist: &ha, Refused: map[string]string{"c-0": long, "c-1": long}}
		for range 100 {
			d.Because = append(d.Because, long)
		}
		return d
	}
	const passes = 3
	before := e.get().Status.HA.Epoch
	for range passes {
		e.must(e.reconcile())
	}
	status := e.get().Status
	if status.HA.Epoch != before+passes*maxPersistsPerPass || len(status.Decisions) != 10 {
		t.Errorf("the epoch went from %d to %d, and the journal has %d entries; want %d decisions stored and the last ten listed",
			before, status.HA.Epoch, len(status.Decisions), passes*maxPersistsPerPass)
	}
}
