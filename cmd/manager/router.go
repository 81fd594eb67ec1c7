// SPDX-License-Identifier: Apache-2.0

package main

import (
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster"
	"github.com/keelson-dev/mysql-operator/internal/controller/router"
)

// addRouterController adds the controller of spec.router. It shares the dependencies of the cluster controller.
func addRouterController(mgr ctrl.Manager, shared *mysqlcluster.Reconciler, pool router.ReadsSetter) error {
	routers := &router.Reconciler{Client: shared.Client, Platform: shared.Platform, Instances: pool, Clock: shared.Clock, Metrics: shared.Metrics}

	return routers.SetupWithManager(mgr)
}
