// SPDX-License-Identifier: Apache-2.0

package main

import (
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster"
	"github.com/keelson-dev/mysql-operator/internal/controller/readreplica"
)

// addReadReplicaController adds the controller of spec.readReplicas. It shares the dependencies of the cluster
// controller.
func addReadReplicaController(mgr ctrl.Manager, shared *mysqlcluster.Reconciler, concurrency int) error {
	replicas := &readreplica.Reconciler{
		Client: shared.Client, Uncached: shared.Uncached, Instances: shared.Instances,
		Platform: shared.Platform, Events: shared.Events, Clock: shared.Clock,
	}

	return replicas.SetupWithManager(mgr, concurrency)
}
