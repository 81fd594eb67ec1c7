// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/selection"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/healthz"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	mysqlv1alpha1 "github.com/keelson-dev/mysql-operator/api/v1alpha1"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/leader"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/kube/olm"
	"github.com/keelson-dev/mysql-operator/internal/pki"
)

// leaderElectionID names the Lease. It must be the same in all releases, or two leaders would run during an upgrade.
const leaderElectionID = "mysql-operator.keelson.dev"

// runOperator is `manager operator`.
func runOperator(args []string) error {
	options, err := parseOperatorOptions(args, os.Getenv)
	if err != nil {
		return err
	}
	ctrl.SetLogger(newLogger(&options.logging))
	limitMemory()

	if err := exemptAPIServer(); err != nil {
		return err
	}
	config, err := ctrl.GetConfig()
	if err != nil {
		return fmt.Errorf("find the API server: %w", err)
	}

	return startOperator(ctrl.SetupSignalHandler(), config, options)
}

func newScheme() (*runtime.Scheme, error) {
	scheme := runtime.NewScheme()
	if err := errors.Join(clientgoscheme.AddToScheme(scheme), apiextensionsv1.AddToScheme(scheme)); err != nil {
		return nil, fmt.Errorf("add Kubernetes types to scheme: %w", err)
	}
	if err := errors.Join(mysqlv1.AddToScheme(scheme), mysqlv1alpha1.AddToScheme(scheme)); err != nil {
		return nil, fmt.Errorf("add MySQL types to scheme: %w", err)
	}

	if err := olm.AddToScheme(scheme); err != nil {
		return nil, err
	}

	return scheme, nil
}

// cacheOptions limits the cache to the watched namespaces and to labeled objects, so that memory does not grow with
// unrelated Secrets or pods. The operator's own kinds, NetworkPolicies and Nodes are cached without a label.
func cacheOptions(namespaces []string) (cache.Options, error) {
	ours, err := labels.NewRequirement(naming.LabelCluster, selection.Exists, nil)
	if err != nil {
		return cache.Options{}, fmt.Errorf("select objects by label: %w", err)
	}
	tasks, err := labels.Parse(naming.LabelTask)
	if err != nil {
		return cache.Options{}, fmt.Errorf("select Jobs by label: %w", err)
	}
	out := cache.Options{
		DefaultLabelSelector: labels.NewSelector().Add(*ours),
		DefaultTransform:     kube.Trim,
		ByObject: map[client.Object]cache.ByObject{
			&mysqlv1.MySQLCluster{}:        {Label: labels.Everything(), SyncPeriod: new(kube.ResyncInterval)},
			&mysqlv1.MySQLBackup{}:         {Label: labels.Everything()},
			&mysqlv1.MySQLBackupSchedule{}: {Label: labels.Everything()},
			&mysqlv1.MySQLDatabase{}:       {Label: labels.Everything()},
			&mysqlv1.MySQLUser{}:           {Label: labels.Everything()},
			&mysqlv1.MySQLRestore{}:        {Label: labels.Everything()},
			&mysqlv1.MySQLTableRestore{}:   {Label: labels.Everything()},
			&networkingv1.NetworkPolicy{}:  {Label: labels.Everything()},
			&batchv1.Job{}:                 {Label: tasks},
			&corev1.Node{}:                 {Label: labels.Everything(), Transform: mysqlcluster.TrimNode},
		},
	}
	for _, namespace := range namespaces {
		if out.DefaultNamespaces == nil {
			out.DefaultNamespaces = map[string]cache.Config{}
		}
		out.DefaultNamespaces[namespace] = cache.Config{}
	}

	return out, nil
}

func newManager(ctx context.Context, config *rest.Config, options *operatorOptions, served *pki.Store) (ctrl.Manager, error) {
	scheme, err := newScheme()
	if err != nil {
		return nil, err
	}
	config.Wrap(kube.CountRequests)
	config.Wrap(kube.DeferWrites)
	config.Wrap(kube.RetryWatches)
	cached, err := cacheOptions(options.watchNamespaces)
	if err != nil {
		return nil, err
	}
	mgr, err := ctrl.NewManager(config, ctrl.Options{
		Scheme: scheme,
		Cache:  cached,
		// Only controllers get a logger automatically. Other runnables, such as the webhook certificate keeper, need this
		// one.
		BaseContext: func() context.Context { return ctrl.LoggerInto(context.WithoutCancel(ctx), ctrl.Log) },
		// A reconcile that does not see the previous one's writes would repeat its decision.
		Client: client.Options{Cache: &client.CacheOptions{
			Unstructured: true, EnableReadYourWritesConsistency: new(true),
		}},
		NewClient: func(config *rest.Config, options client.Options) (client.Client, error) {
			return newClient(ctx, config, options)
		},
		PprofBindAddress:       options.pprofAddress,
		WebhookServer:          options.webhookServer(served),
		Metrics:                options.metrics(),
		HealthProbeBindAddress: options.probeAddress,
	})
	if err != nil {
		return nil, fmt.Errorf("create manager: %w", err)
	}
	if !options.leaderElection {
		return mgr, nil
	}

	return leader.Elect(mgr, leader.Lease{
		Namespace: options.podNamespace, Name: leaderElectionID,
		Duration: options.lease.duration, RenewDeadline: options.lease.renewDeadline, RetryPeriod: options.lease.retryPeriod,
	})
}

// newClient returns the manager's client, which reads from the manager's cache.
func newClient(ctx context.Context, config *rest.Config, options client.Options) (client.Client, error) {
	c, err := client.New(config, options)
	if err != nil {
		return nil, fmt.Errorf("create client: %w", err)
	}
	indexer, ok := options.Cache.Reader.(client.FieldIndexer)
	if !ok {
		return nil, errors.New("the cache does not support indexes")
	}

	return kube.ListByCluster(ctx, c, indexer)
}

// readyTimeout is how long a readiness check waits for the caches. It is below the kubelet's one-second timeout.
const readyTimeout = 500 * time.Millisecond

var errNotSynced = errors.New("caches are not synced yet")

// synced reports Ready once the caches are synced, also on the standby. Otherwise a rollout could stop the old operator
// before the new one is able to act.
func synced(informers cache.Informers) healthz.Checker {
	return func(request *http.Request) error {
		ctx, cancel := context.WithTimeout(request.Context(), readyTimeout)
		defer cancel()
		if !informers.WaitForCacheSync(ctx) {
			return errNotSynced
		}

		return nil
	}
}

// addProbes names each check for what it tests; ?verbose lists the names. Liveness depends on nothing outside the
// process, because a restart would not fix the API server or the audit sink, and would delay a failover.
func addProbes(mgr ctrl.Manager) error {
	if err := errors.Join(mgr.AddHealthzCheck("ping", healthz.Ping), mgr.AddReadyzCheck("caches", synced(mgr.GetCache()))); err != nil {
		return fmt.Errorf("add health checks: %w", err)
	}

	return nil
}

func startOperator(ctx context.Context, config *rest.Config, options *operatorOptions) error {
	if err := awaitAPIServer(ctx, config, options.probeAddress); err != nil || ctx.Err() != nil {
		return err
	}
	served := &pki.Store{} // the webhook serving certificate
	mgr, err := newManager(ctx, config, options, served)
	if err != nil {
		return err
	}
	auditor, stopAudit, err := startAudit(ctx, mgr, newAuditLogger(options.logging), options.audit)
	if err != nil {
		return err
	}
	defer stopAudit()
	if err := addControllers(ctx, mgr, options, auditor); err != nil {
		return err
	}
	if err := addWebhooks(ctx, mgr, options, served, auditor); err != nil {
		return err
	}
	if err := addProbes(mgr); err != nil {
		return err
	}
	ctrl.Log.WithName("setup").Info("Starting manager", "version", version, "namespaces", options.watchNamespaces)
	if err := mgr.Start(ctx); err != nil {
		return fmt.Errorf("run manager: %w", err)
	}

	return nil
}
