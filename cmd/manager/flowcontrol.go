// SPDX-License-Identifier: Apache-2.0

package main

import (
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/keelson-dev/mysql-operator/internal/controller/flowcontrol"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster"
)

// addFlowControl adds the controller of spec.failover.maxCatchUpTime.
func addFlowControl(mgr ctrl.Manager, shared *mysqlcluster.Reconciler, pool flowcontrol.BoundSetter) error {
	bounds := &flowcontrol.Reconciler{Client: shared.Client, Observe: shared.Instances.Observe, Instances: pool, Clock: shared.Clock}

	return bounds.SetupWithManager(mgr)
}
