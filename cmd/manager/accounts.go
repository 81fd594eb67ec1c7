// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"

	"k8s.io/utils/keymutex"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/keelson-dev/mysql-operator/internal/controller/initialsql"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqldatabase"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqluser"
	"github.com/keelson-dev/mysql-operator/internal/controller/sqlobject"
	"github.com/keelson-dev/mysql-operator/internal/controller/tenant"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
)

// permissionLocks is large, so that an unresponsive primary rarely delays the tenants of another cluster.
const permissionLocks = 4096

// addAccountControllers adds the controllers of MySQLDatabase and MySQLUser. They share the dependencies of the cluster
// controller, which alone opens and closes the connections to the instances.
func addAccountControllers(ctx context.Context, mgr ctrl.Manager, shared *mysqlcluster.Reconciler, pool *instances.Pool, namespaces []string) error {
	dependencies := sqlobject.Dependencies{
		Client: shared.Client, Uncached: shared.Uncached, Instances: pool, Events: shared.Events, Clock: shared.Clock, Namespaces: namespaces,
		Permissions: keymutex.NewHashed(permissionLocks),
	}

	return errors.Join(mysqldatabase.Setup(ctx, mgr, dependencies), mysqluser.Setup(ctx, mgr, dependencies, pool),
		tenant.Setup(mgr, dependencies), initialsql.Setup(mgr, dependencies))
}
