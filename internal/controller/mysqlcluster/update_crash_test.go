// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/rollout"
	"github.com/keelson-dev/mysql-operator/internal/wire"
)

func TestCanaryThatIsAlreadyRestartingHasCrashed(t *testing.T) {
	for _, c := range []struct {
		phase   rollout.Phase
		name    string
		exits   int64
		crashed bool
	}{
		{rollout.PhaseSoaking, "db-1", 1, true},
		{rollout.PhaseSoaking, "db-1", 0, false}, // a new pod
		{rollout.PhaseSoaking, "db-0", 1, false},
		{rollout.PhaseCanary, "db-1", 1, false}, // after a clone
	} {
		i, p := rollout.Instance{Name: c.name}, rollout.Progress{Phase: c.phase, Current: rollout.Current{Instance: "db-1"}}
		addReportedFacts(&wire.Snapshot{State: wire.State_STATE_STARTING, MysqldExits: c.exits}, p, &i)
		if crashed := i.Crash != ""; crashed != c.crashed {
			t.Errorf("%+v: the crash is %q", c, i.Crash)
		}
	}
}
