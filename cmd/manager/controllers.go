// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"io"

	corev1 "k8s.io/api/core/v1"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/utils/keymutex"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	controllermetrics "sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/keelson-dev/mysql-operator/internal/controller/autopilot"
	"github.com/keelson-dev/mysql-operator/internal/controller/backup"
	"github.com/keelson-dev/mysql-operator/internal/controller/backupschedule"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterbackup"
	"github.com/keelson-dev/mysql-operator/internal/controller/crashloop"
	"github.com/keelson-dev/mysql-operator/internal/controller/fleetupgrade"
	"github.com/keelson-dev/mysql-operator/internal/controller/flowcontrol"
	"github.com/keelson-dev/mysql-operator/internal/controller/indexadvisor"
	"github.com/keelson-dev/mysql-operator/internal/controller/initialsql"
	"github.com/keelson-dev/mysql-operator/internal/controller/liveimport"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqldatabase"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqluser"
	"github.com/keelson-dev/mysql-operator/internal/controller/readreplica"
	"github.com/keelson-dev/mysql-operator/internal/controller/restore"
	"github.com/keelson-dev/mysql-operator/internal/controller/router"
	"github.com/keelson-dev/mysql-operator/internal/controller/sites"
	"github.com/keelson-dev/mysql-operator/internal/controller/sqlobject"
	"github.com/keelson-dev/mysql-operator/internal/controller/tablerestore"
	"github.com/keelson-dev/mysql-operator/internal/controller/tenant"
	"github.com/keelson-dev/mysql-operator/internal/controller/upgradecheck"
	"github.com/keelson-dev/mysql-operator/internal/controller/verification"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/kube/leader"
	"github.com/keelson-dev/mysql-operator/internal/observability/audit"
	"github.com/keelson-dev/mysql-operator/internal/observability/diagnosis/collect"
	"github.com/keelson-dev/mysql-operator/internal/observability/metrics"
	"github.com/keelson-dev/mysql-operator/internal/task/taskpod"
)

// permissionLocks is large, so that an unresponsive primary rarely delays the tenants of another cluster.
const permissionLocks = 4096

// featureControllers are the controllers beside that of the cluster. They share its dependencies, and it alone opens
// and closes the connections to the instances.
type featureControllers struct {
	*mysqlcluster.Reconciler

	pool    *instances.Pool
	auditor *audit.Recorder
	options *operatorOptions
}

func (f featureControllers) add(ctx context.Context, mgr ctrl.Manager) error {
	registry := leader.Of(mgr).Registerer(controllermetrics.Registry)
	backups, backupsErr := metrics.NewBackups(registry)
	imports, importsErr := metrics.NewImports(registry)
	standbys, standbysErr := metrics.NewSites(registry)
	tuning, tuningErr := metrics.NewAutopilot(registry)
	verified, verifiedErr := metrics.NewVerification(registry)
	collector, err := f.collector(mgr)
	if err := errors.Join(backupsErr, importsErr, standbysErr, tuningErr, verifiedErr, err); err != nil {
		return err
	}
	runner := taskpod.Runner{Client: f.Client, Uncached: f.Uncached, Fetcher: taskpod.HTTPFetcher{}}
	for _, controller := range []interface{ SetupWithManager(mgr ctrl.Manager) error }{
		&backup.Reconciler{Runner: runner, Platform: f.Platform, Events: f.Events, Clock: f.Clock},
		&clusterbackup.Reconciler{
			Runner: runner, Platform: f.Platform, Events: f.Events, Metrics: backups, Clock: f.Clock, Instances: f.pool, Reports: f.pool,
		},
		&backupschedule.Reconciler{Runner: runner, Platform: f.Platform, Events: f.Events, Metrics: backups, Clock: f.Clock},
		&restore.Reconciler{Tasks: runner, Instances: f.pool, Platform: f.Platform, Events: f.Events, Clock: f.Clock},
		&tablerestore.Reconciler{Runner: runner, Platform: f.Platform, Events: f.Events, Clock: f.Clock},
		&liveimport.Reconciler{Tasks: runner, Platform: f.Platform, Events: f.Events, Metrics: imports, Clock: f.Clock},
		&sites.Reconciler{Tasks: runner, Platform: f.Platform, Events: f.Events, Metrics: standbys, Clock: f.Clock, Observe: f.Instances.Observe},
		&router.Reconciler{Client: f.Client, Platform: f.Platform, Instances: f.pool, Clock: f.Clock, Metrics: f.Metrics},
		&autopilot.Reconciler{
			Client: f.Client, Uncached: f.Uncached, Instances: f.pool, Events: f.Events, Audit: f.auditor, Metrics: tuning, Clock: f.Clock,
		},
		&indexadvisor.Reconciler{
			Tasks: runner, Observe: f.pool.Get, Platform: f.Platform, Events: f.Events, Audit: f.auditor, Metrics: tuning, Clock: f.Clock,
		},
		&upgradecheck.Reconciler{Tasks: runner, Platform: f.Platform, Clock: f.Clock},
		&crashloop.Reconciler{Runner: runner, Collector: collector, Instances: f.pool, Platform: f.Platform, Events: f.Events, Clock: f.Clock},
		&fleetupgrade.Reconciler{Client: mgr.GetClient(), Clock: f.Clock, Image: f.Platform.OperatorImage, Limit: f.options.upgradeLimit},
		&flowcontrol.Reconciler{Client: f.Client, Observe: f.Instances.Observe, Instances: f.pool, Clock: f.Clock},
		&verification.Reconciler{Client: f.Client, Observe: f.Instances.Observe, Instances: f.pool, Events: f.Events, Metrics: verified, Clock: f.Clock},
	} {
		err = errors.Join(err, controller.SetupWithManager(mgr))
	}
	replicas := &readreplica.Reconciler{
		Client: f.Client, Uncached: f.Uncached, Instances: f.Instances, Platform: f.Platform, Events: f.Events, Clock: f.Clock,
	}
	return errors.Join(err, replicas.SetupWithManager(mgr, f.options.concurrency), f.addAccounts(ctx, mgr))
}

func (f featureControllers) addAccounts(ctx context.Context, mgr ctrl.Manager) error {
	dependencies := sqlobject.Dependencies{
		Client: f.Client, Uncached: f.Uncached, Instances: f.pool, Events: f.Events, Clock: f.Clock, Namespaces: f.options.watchNamespaces,
		Permissions: keymutex.NewHashed(permissionLocks),
	}
	return errors.Join(mysqldatabase.Setup(ctx, mgr, dependencies), mysqluser.Setup(ctx, mgr, dependencies, f.pool),
		tenant.Setup(mgr, dependencies), initialsql.Setup(mgr, dependencies))
}

// collector returns what reads the facts of a diagnosis report.
func (f featureControllers) collector(mgr ctrl.Manager) (collect.Collector, error) {
	core, err := corev1client.NewForConfigAndClient(mgr.GetConfig(), mgr.GetHTTPClient())
	if err != nil {
		return collect.Collector{}, fmt.Errorf("create client for pod logs: %w", err)
	}
	openLog := func(ctx context.Context, pod client.ObjectKey, options *corev1.PodLogOptions) (io.ReadCloser, error) {
		return core.Pods(pod.Namespace).GetLogs(pod.Name, options).Stream(ctx)
	}
	return collect.Collector{Reader: f.Uncached, OpenLog: openLog}, nil
}
