// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

func TestCanaryThatIsAlreadyRestartingHasCrashed(t *testing.T) {
	soakEnd := time.Unix(30, 0)
	for _, c := range []struct {
		phase   rollout.Phase
		soakEnd time.Time
		name    string
		exits   int64
		crashed bool
	}{
		{rollout.PhaseSoaking, soakEnd, "db-1", 1, true},
		{rollout.PhaseSoaking, soakEnd, "db-1", 0, false}, // a new pod
		{rollout.PhaseSoaking, soakEnd, "db-0", 1, false},
		{rollout.PhaseCanary, soakEnd, "db-1", 1, true},      // it stopped responding before it exited
		{rollout.PhaseCanary, time.Time{}, "db-1", 1, false}, // after a clone
	} {
		i, p := rollout.Instance{Name: c.name}, rollout.Progress{Phase: c.phase, Instance: "db-1", SoakEnd: c.soakEnd}
		addReportedFacts(&wire.Snapshot{State: wire.State_STATE_STARTING, MysqldExits: c.exits}, p, &i)
		if crashed := i.Crash != ""; crashed != c.crashed {
			t.Errorf("%+v: the crash is %q", c, i.Crash)
		}
	}
}
