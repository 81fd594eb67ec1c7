// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"time"

	corev1 "k8s.io/api/core/v1"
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
	"sigs.k8s.io/controller-runtime/pkg/log/zap"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	mysqlv1alpha1 "github.com/keelson-dev/mysql-operator/api/v1alpha1"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/internal/olm"
	"github.com/keelson-dev/mysql-operator/internal/pki"
)

// leaderElectionID names the Lease; two releases must share it, or both would lead for a whole upgrade.
const leaderElectionID = "mysql-operator.keelson.dev"

// How the leader holds its Lease. When it is lost with its node nobody gives the Lease back, and nobody replaces a primary that was lost
// with it, or leaves out a replica for which all writes wait, until the standby takes over. The defaults, 15, 10 and 2 seconds, suit
// controllers that nobody waits for. Two that lead at once harm nothing: each decision is a compare-and-swap.
const (
	leaseDuration = 6 * time.Second
	// renewDeadline is nearly as long as the Lease: a leader that ended at each hiccup of the API server would soon be in CrashLoopBackOff.
	renewDeadline = 5 * time.Second
	// electionRetry is how often it is renewed, and about how often the standby looks whether it was given back.
	electionRetry = time.Second
)

// runOperator is `manager operator`.
func runOperator(args []string) error {
	options, err := parseOperatorOptions(args, os.Getenv)
	if err != nil {
		return err
	}
	ctrl.SetLogger(zap.New(zap.UseFlagOptions(&options.logging)))

	if proxies := ignoredProxies(); len(proxies) > 0 {
		ctrl.Log.WithName("setup").Info("Using no proxy, since no connection leaves the cluster", "ignored", proxies)
	}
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

// cacheOptions limits the cache to what is looked at: the namespaces asked for, and of every kind but MySQLClusters and Nodes only the
// objects with our label. Nothing else is ever held in memory: no Secret of others, and none of the thousands of alerts that a
// Kubernetes cluster may have.
func cacheOptions(namespaces []string) (cache.Options, error) {
	ours, err := labels.NewRequirement(naming.LabelCluster, selection.Exists, nil)
	if err != nil {
		return cache.Options{}, fmt.Errorf("select objects by label: %w", err)
	}
	out := cache.Options{
		DefaultLabelSelector: labels.NewSelector().Add(*ours),
		ByObject: map[client.Object]cache.ByObject{
			&mysqlv1.MySQLCluster{}: {Label: labels.Everything(), SyncPeriod: new(kube.ResyncInterval)},
			&corev1.Node{}:          {Label: labels.Everything(), Transform: mysqlcluster.TrimNode},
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
	cached, err := cacheOptions(options.watchNamespaces)
	if err != nil {
		return nil, err
	}
	mgr, err := ctrl.NewManager(config, ctrl.Options{
		Scheme: scheme,
		Cache:  cached,
		// Only controllers get a logger by themselves. Without this one, what runs beside them (the keeper of the webhooks' certificate, for
		// one) would tell nobody why it fails.
		BaseContext: func() context.Context { return ctrl.LoggerInto(context.WithoutCancel(ctx), ctrl.Log) },
		// A reconcile that does not see what the one before it wrote would decide the same again.
		Client: client.Options{Cache: &client.CacheOptions{
			Unstructured: true, EnableReadYourWritesConsistency: new(true),
		}},
		WebhookServer:          options.webhookServer(served),
		Metrics:                options.metrics(),
		HealthProbeBindAddress: options.probeAddress,
		LeaderElection:         options.leaderElection,
		LeaderElectionID:       leaderElectionID,
		// That of the pod; empty where there is none, and where it is found in another way.
		LeaderElectionNamespace: options.podNamespace,
		LeaseDuration:           new(leaseDuration),
		RenewDeadline:           new(renewDeadline),
		RetryPeriod:             new(electionRetry),
		// The process ends when the manager does, so the Lease can be given back at once:
		// the standby acts within a moment instead of after the lease duration.
		LeaderElectionReleaseOnCancel: true,
	})
	if err != nil {
		return nil, fmt.Errorf("create manager: %w", err)
	}

	return mgr, nil
}

// readyTimeout is how long a readiness check waits for caches: within the kubelet's own timeout of a second.
const readyTimeout = 500 * time.Millisecond

var errNotSynced = errors.New("caches are not filled yet")

// synced is Ready once the caches are filled, on the standby too. A process that merely listens would let a rollout
// stop the old operator before the new one knows anything.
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

func startOperator(ctx context.Context, config *rest.Config, options *operatorOptions) error {
	served := &pki.Store{} // the certificate of the webhooks
	mgr, err := newManager(ctx, config, options, served)
	if err != nil {
		return err
	}
	if err := addControllers(ctx, mgr, options); err != nil {
		return err
	}
	if err := addWebhooks(ctx, mgr, options, served); err != nil {
		return err
	}
	if err := mgr.AddHealthzCheck("healthz", healthz.Ping); err != nil {
		return fmt.Errorf("add health check: %w", err)
	}
	if err := mgr.AddReadyzCheck("readyz", synced(mgr.GetCache())); err != nil {
		return fmt.Errorf("add readiness check: %w", err)
	}
	ctrl.Log.WithName("setup").Info("Starting manager", "version", version, "namespaces", options.watchNamespaces)
	if err := mgr.Start(ctx); err != nil {
		return fmt.Errorf("run manager: %w", err)
	}

	return nil
}
