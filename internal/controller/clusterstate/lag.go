// SPDX-License-Identifier: Apache-2.0

package clusterstate

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// maxLag is the default of spec.replication.maxLag.
const maxLag = 10 * time.Second

// UptimeCap is the highest uptime that an instance reports.
const UptimeCap = 10 * time.Second

// MaxLagOf returns the lag above which a replica serves no reads.
func MaxLagOf(cluster *mysqlv1.MySQLCluster) time.Duration {
	return ptr.Deref(cluster.Spec.Replication.MaxLag, metav1.Duration{Duration: maxLag}).Duration
}

// LagOf returns how stale a replica's data is. It is unknown while the applier is not running. A replica that is
// disconnected from an open primary reports no lag but still becomes stale, so the disconnected time counts as lag, up
// to the primary's uptime. An uptime at its cap is no limit; otherwise the lag would never exceed the default maxLag.
func LagOf(replica, primary *wire.Snapshot) (lag time.Duration, known bool) {
	server, source := replica.GetServer(), primary.GetServer()
	lag = Milliseconds(server.GetLagMilliseconds())
	if source.GetOpen() {
		disconnected := Milliseconds(server.GetReceiverDownMilliseconds())
		if uptime := Milliseconds(source.GetUpMilliseconds()); uptime < UptimeCap {
			disconnected = min(disconnected, uptime)
		}
		lag = max(lag, disconnected)
	}
	return lag, server.GetLagMilliseconds() >= 0
}

// Milliseconds converts a duration in a snapshot.
func Milliseconds(n int64) time.Duration { return time.Duration(n) * time.Millisecond }
