// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"

	ctrl "sigs.k8s.io/controller-runtime"
	controllermetrics "sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/keelson-dev/mysql-operator/internal/controller/autopilot"
	"github.com/keelson-dev/mysql-operator/internal/controller/indexadvisor"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster"
	"github.com/keelson-dev/mysql-operator/internal/kube/leader"
	"github.com/keelson-dev/mysql-operator/internal/observability/audit"
	"github.com/keelson-dev/mysql-operator/internal/observability/metrics"
	"github.com/keelson-dev/mysql-operator/internal/task/taskpod"
)

// addAutopilot adds the autopilot, which uses the cluster controller's client and its connections to the instances.
func addAutopilot(mgr ctrl.Manager, shared *mysqlcluster.Reconciler, pool autopilot.Instances, auditor *audit.Recorder) error {
	exported, err := metrics.NewAutopilot(leader.Of(mgr).Registerer(controllermetrics.Registry))
	if err != nil {
		return err
	}
	reconciler := &autopilot.Reconciler{
		Client: shared.Client, Uncached: shared.Uncached, Instances: pool,
		Events: shared.Events, Audit: auditor, Metrics: exported, Clock: shared.Clock,
	}
	indexes := &indexadvisor.Reconciler{
		Tasks:    taskpod.Runner{Client: shared.Client, Uncached: shared.Uncached, Fetcher: taskpod.HTTPFetcher{}},
		Observe:  pool.Get,
		Platform: shared.Platform, Events: shared.Events, Audit: auditor, Metrics: exported, Clock: shared.Clock,
	}
	return errors.Join(reconciler.SetupWithManager(mgr), indexes.SetupWithManager(mgr))
}
