// SPDX-License-Identifier: Apache-2.0

package resources

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/revision"
)

func TestMonitoringSettingsAreAnOnlineChange(t *testing.T) {
	plain := &mysqlv1.MySQLCluster{Name: "db", Spec: mysqlv1.MySQLClusterSpec{Version: "9.7.4"}}
	changed := plain.DeepCopy()
	changed.Spec.Monitoring = mysqlv1.MonitoringSpec{TopQueries: new(int32), SlowQueryTime: &metav1.Duration{Duration: 250 * time.Millisecond}}
	if got := revision.Diff(revision.Of(plain), revision.Of(changed)); got != (revision.Change{Settings: true}) {
		t.Errorf("the change is %+v, want only settings", got)
	}
	for cluster, want := range map[*mysqlv1.MySQLCluster]string{
		changed:                           `{"version":"9.7.4","config":{"long_query_time":"0.250000","slow_query_log":"ON"},"topQueries":0}`,
		revision.Of(plain).Apply(changed): `{"version":"9.7.4"}`,
	} {
		if got, err := settings(cluster); err != nil || string(got) != want {
			t.Errorf("the settings are %s (%v), want %s", got, err, want)
		}
	}
	before, err := templateHash(Input{Cluster: plain})
	if after, _ := templateHash(Input{Cluster: changed}); err != nil || before != after {
		t.Errorf("the template hash changes from %s to %s (%v), which restarts the pods", before, after, err)
	}
}
