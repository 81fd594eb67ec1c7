// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"

	ctrl "sigs.k8s.io/controller-runtime"
	controllermetrics "sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/keelson-dev/mysql-operator/internal/controller/backup"
	"github.com/keelson-dev/mysql-operator/internal/controller/backupschedule"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterbackup"
	"github.com/keelson-dev/mysql-operator/internal/controller/liveimport"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster"
	"github.com/keelson-dev/mysql-operator/internal/controller/restore"
	"github.com/keelson-dev/mysql-operator/internal/controller/sites"
	"github.com/keelson-dev/mysql-operator/internal/controller/tablerestore"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/kube/leader"
	"github.com/keelson-dev/mysql-operator/internal/observability/metrics"
	"github.com/keelson-dev/mysql-operator/internal/task/taskpod"
)

// addBackupControllers adds the controllers of spec.backup, MySQLBackup, MySQLBackupSchedule, restores, imports and
// sites. They share the dependencies of the cluster controller.
func addBackupControllers(mgr ctrl.Manager, shared *mysqlcluster.Reconciler, pool *instances.Pool) error {
	backupMetrics, err := metrics.NewBackups(leader.Of(mgr).Registerer(controllermetrics.Registry))
	if err != nil {
		return err
	}
	importMetrics, err := metrics.NewImports(leader.Of(mgr).Registerer(controllermetrics.Registry))
	if err != nil {
		return err
	}
	siteMetrics, err := metrics.NewSites(leader.Of(mgr).Registerer(controllermetrics.Registry))
	if err != nil {
		return err
	}
	runner := taskpod.Runner{Client: shared.Client, Uncached: shared.Uncached, Fetcher: taskpod.HTTPFetcher{}}
	backups := &backup.Reconciler{Runner: runner, Platform: shared.Platform, Events: shared.Events, Clock: shared.Clock}
	clusters := &clusterbackup.Reconciler{
		Runner: runner, Platform: shared.Platform, Events: shared.Events, Metrics: backupMetrics, Clock: shared.Clock,
		Instances: pool, Reports: pool,
	}
	schedules := &backupschedule.Reconciler{
		Runner: runner, Platform: shared.Platform, Events: shared.Events, Metrics: backupMetrics, Clock: shared.Clock,
	}
	restores := &restore.Reconciler{Tasks: runner, Instances: pool, Platform: shared.Platform, Events: shared.Events, Clock: shared.Clock}
	tables := &tablerestore.Reconciler{Runner: runner, Platform: shared.Platform, Events: shared.Events, Clock: shared.Clock}

	imports := &liveimport.Reconciler{
		Tasks: runner, Platform: shared.Platform, Events: shared.Events, Metrics: importMetrics, Clock: shared.Clock,
	}
	standbys := &sites.Reconciler{
		Tasks: runner, Platform: shared.Platform, Events: shared.Events, Metrics: siteMetrics, Clock: shared.Clock,
		Observe: shared.Instances.Observe,
	}
	return errors.Join(backups.SetupWithManager(mgr), clusters.SetupWithManager(mgr), schedules.SetupWithManager(mgr),
		restores.SetupWithManager(mgr), tables.SetupWithManager(mgr), imports.SetupWithManager(mgr), standbys.SetupWithManager(mgr))
}
