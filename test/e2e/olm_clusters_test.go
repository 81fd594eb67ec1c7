// SPDX-License-Identifier: Apache-2.0

//go:build e2e && olm

package e2e

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

// besideOtherClusters runs an upgrade of the operator while one cluster is hibernated and another has few defaults.
func besideOtherClusters(t *testing.T, upgrade func()) {
	t.Helper()
	sleeping, custom := create(t, namespace(t), "two_instances"), create(t, namespace(t), "custom_settings")
	sleeper := application(t, ready(t, sleeping, upgradeTimeout))
	sleeper.write(t, "CREATE TABLE t (id INT PRIMARY KEY); INSERT INTO t VALUES (1), (2)")
	custom = ready(t, custom, upgradeTimeout)
	a := application(t, custom)
	const settings = "SELECT @@lower_case_table_names, @@max_connections, @@innodb_buffer_pool_size, @@transaction_isolation, @@time_zone"
	const want = "1\t60\t67108864\tREAD-COMMITTED\t+02:00"
	a.expect(t, settings, want)

	hibernateAndWake(t, sleeping, func() { restartsNothing(t, custom, a, upgrade) })
	sleeper.isServed(t)
	sleeper.expect(t, listRows, "1,2")

	a.underLoad(t, func() { install(t, custom).shows(t, []string{"All instances are restarted"}, "restart") })
	a.expect(t, settings, want)
	for _, c := range []*mysqlv1.MySQLCluster{sleeping, custom} {
		equalSets(t, ready(t, c, upgradeTimeout))
	}
	if diff := cmp.Diff(custom.Spec, read(t, custom).Spec); diff != "" {
		t.Errorf("the upgrade has changed the spec: %s", diff)
	}
}
