// SPDX-License-Identifier: Apache-2.0

//go:build e2e && olm

package e2e

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

// besideOtherClusters runs an upgrade of the operator while one cluster is hibernated, and another has few defaults, a
// router and a binlog consumer. It then restarts the instances of the second.
func besideOtherClusters(t *testing.T, upgrade func()) {
	t.Helper()
	sleeping, custom := create(t, namespace(t), "two_instances"), manifest(t, namespace(t), "custom_settings")
	custom.Spec.Router = framework.Router()
	must(t, env.Create(t.Context(), custom))
	sleeper := application(t, ready(t, sleeping, upgradeTimeout))
	sleeper.write(t, "CREATE TABLE t (id INT PRIMARY KEY); INSERT INTO t VALUES (1), (2)")
	custom = ready(t, custom, upgradeTimeout)
	a := application(t, custom)
	const settings = "SELECT @@lower_case_table_names, @@max_connections, @@innodb_buffer_pool_size, @@transaction_isolation, @@time_zone"
	const want = "1\t60\t67108864\tREAD-COMMITTED\t+02:00"
	a.expect(t, settings, want)
	r := routed{a, naming.ServiceHost(custom.Namespace, naming.Router(custom.Name)), "VERIFY_IDENTITY"}
	consumer := startEarlierConsumer(t, custom)

	hibernateAndWake(t, sleeping, func() {
		restartsNothing(t, custom, a, func() {
			r.outlastsUpgrade(t, custom, func() { consumer.outlastsUpgrade(t, upgrade) })
		})
	})
	consumer.hasTheHistory(t)
	sleeper.isServed(t)
	sleeper.expect(t, listRows, "1,2")

	a.underLoad(t, func() { install(t, custom).shows(t, []string{"All instances are restarted"}, "restart") })
	a.expect(t, settings, want)
	consumer.hasTheHistory(t)
	a.underLoad(t, func() { consumer.movesToItsService(t) })
	consumer.hasTheHistory(t)
	awaitHAProxyRemoval(t, custom)
	r.serves(t, custom)
	for _, c := range []*mysqlv1.MySQLCluster{sleeping, custom} {
		equalSets(t, ready(t, c, upgradeTimeout))
	}
	if diff := cmp.Diff(custom.Spec, read(t, custom).Spec); diff != "" {
		t.Errorf("the upgrade has changed the spec: %s", diff)
	}
}
