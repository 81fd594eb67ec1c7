// SPDX-License-Identifier: Apache-2.0

package readreplica

import (
	"testing"
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/internal/wire"
)

func TestReadReplicaLagCountsDisconnectedTime(t *testing.T) {
	replica := &wire.Snapshot{Server: &wire.Server{ReceiverDownMilliseconds: time.Minute.Milliseconds()}}
	for uptime, want := range map[time.Duration]time.Duration{time.Second: time.Second, clusterstate.UptimeCap: time.Minute} {
		primary := &wire.Snapshot{Server: &wire.Server{Open: true, UpMilliseconds: uptime.Milliseconds()}}
		if got := readReplicaLag(replica, primary); got != want {
			t.Errorf("lag behind a primary that has been up for %s = %s, want %s", uptime, got, want)
		}
	}
}

func TestReadReplicaVolumeIsReplacedOnlyIfUnusable(t *testing.T) {
	ha := mysqlv1.HAStatus{Bootstrapped: true, ClusterUID: "now", Epoch: 2, Revision: 5}
	quarantined := wire.State_STATE_QUARANTINED
	for name, c := range map[string]struct {
		reported *wire.Snapshot
		unusable bool
	}{
		"empty":             {&wire.Snapshot{}, false},
		"current":           {&wire.Snapshot{Marker: &wire.Marker{Initialized: true, ClusterUid: "now", Epoch: 2, Revision: 5}}, false},
		"before a restore":  {&wire.Snapshot{Marker: &wire.Marker{Initialized: true, ClusterUid: "old", Epoch: 1}}, true},
		"newer than status": {&wire.Snapshot{Marker: &wire.Marker{Initialized: true, ClusterUid: "now", Epoch: 3}}, true},
		"damaged marker":    {&wire.Snapshot{State: quarantined, MysqlVersion: "9.7.4", Why: "damaged"}, true},
		"no mysqld":         {&wire.Snapshot{State: quarantined, Why: "cannot run mysqld"}, false},
		"another series":    {&wire.Snapshot{State: quarantined, MysqlVersion: "9.7.4", Why: naming.AdviceSeriesBack}, false},
	} {
		if why := whyUnusable(ha, c.reported); (why != "") != c.unusable {
			t.Errorf("%s: got %q, want unusable = %t", name, why, c.unusable)
		}
	}
}
