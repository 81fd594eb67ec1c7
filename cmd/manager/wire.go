// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"os"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/discovery"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	controllermetrics "sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/controller/audittrail"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/settle"
	"github.com/keelson-dev/mysql-operator/internal/controller/storageversion"
	"github.com/keelson-dev/mysql-operator/internal/controller/upgradeable"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/leader"
	"github.com/keelson-dev/mysql-operator/internal/kube/olm"
	"github.com/keelson-dev/mysql-operator/internal/observability/audit"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
	"github.com/keelson-dev/mysql-operator/internal/observability/metrics"
)

// managerContainer is the operator's container in its own pod.
const managerContainer = "manager"

// addControllers constructs everything that the manager runs.
func addControllers(ctx context.Context, mgr ctrl.Manager, options *operatorOptions, auditor *audit.Recorder) error {
	// The uncached client is for one-time reads and for the OperatorCondition.
	uncached, err := client.New(mgr.GetConfig(), client.Options{Scheme: mgr.GetScheme(), Mapper: mgr.GetRESTMapper()})
	if err != nil {
		return fmt.Errorf("create uncached client: %w", err)
	}
	// This comes first, so that a crash-looping operator can still release its OperatorCondition and let OLM install a
	// fixed release. If clusters exist, OLM also needs the conversion webhook; see docs/upgrades.md.
	if err := errors.Join(addOLM(ctx, mgr, uncached, options), addIntegrations(ctx, mgr, uncached, options)); err != nil {
		return err
	}
	features, err := addFeatures(mgr)
	if err != nil {
		return err
	}
	if err := errors.Join(addMigrator(ctx, mgr, uncached), addAccessPolicy(mgr, uncached)); err != nil {
		return err
	}
	image, err := findOperatorImage(ctx, uncached, options)
	if err != nil {
		return err
	}
	operatorMetrics, err := metrics.New(leader.Of(mgr).Registerer(controllermetrics.Registry))
	if err != nil {
		return fmt.Errorf("create metrics: %w", err)
	}
	pool := instances.NewPool(ctx)
	pool.Leads = leader.Of(mgr).Leads
	leader.Of(mgr).OnChange(pool.Resign)
	reconciler := &mysqlcluster.Reconciler{
		Client:    kube.NewClient(mgr.GetClient(), uncached),
		Uncached:  mgr.GetAPIReader(),
		Instances: mysqlcluster.NewPool(pool, clock.RealClock{}),
		Platform: resources.Platform{
			OperatorImage:     image,
			MySQLRepository:   options.mysqlRepository,
			MySQLImages:       relatedMySQLImages(os.Environ()),
			OperatorNamespace: options.podNamespace,
			ClusterDomain:     options.clusterDomain,
			Proxy:             backupProxy(options.clusterDomain),
			AssignsUsers:      features.AssignsUsers(),
		},
		Monitoring:  features.HasPodMonitors,
		Alerting:    features.HasPrometheusRules,
		Events:      events.NewRecorder(audittrail.Events{Next: mgr.GetEventRecorder("mysql-operator"), Recorder: auditor}, clock.RealClock{}),
		Metrics:     operatorMetrics,
		Clock:       clock.RealClock{},
		Plan:        planner.Plan,
		Retries:     options.rateLimiter(),
		Switchovers: &settle.Timer{},
	}
	if err := (featureControllers{Reconciler: reconciler, pool: pool, auditor: auditor, options: options}).add(ctx, mgr); err != nil {
		return err
	}

	return reconciler.SetupWithManager(mgr, mysqlcluster.Options{
		Concurrency: options.concurrency,
		RateLimiter: options.rateLimiter(),
	})
}

func addFeatures(mgr ctrl.Manager) (*kube.Features, error) {
	api, err := discovery.NewDiscoveryClientForConfigAndClient(mgr.GetConfig(), mgr.GetHTTPClient())
	if err != nil {
		return nil, fmt.Errorf("create discovery client: %w", err)
	}
	features := kube.NewFeatures(api, clock.RealClock{})
	if err := features.Refresh(); err != nil {
		return nil, fmt.Errorf("discover optional APIs: %w", err)
	}
	if err := mgr.Add(features); err != nil {
		return nil, fmt.Errorf("add discovery: %w", err)
	}

	return features, nil
}

// addMigrator fails if a newer operator has stored objects in an unknown version. The standby checks this too.
func addMigrator(ctx context.Context, mgr ctrl.Manager, uncached client.Client) error {
	migrator := &storageversion.Migrator{Client: uncached}
	if err := migrator.Check(ctx); err != nil {
		return err
	}
	if err := mgr.Add(leader.Of(mgr).Runnable(migrator)); err != nil {
		return fmt.Errorf("add migration of stored objects: %w", err)
	}

	return nil
}

// addOLM maintains the Upgradeable condition. Only OLM v0 has an OperatorCondition; otherwise it does nothing.
func addOLM(ctx context.Context, mgr ctrl.Manager, uncached client.Client, options *operatorOptions) error {
	if options.conditionName == "" {
		return nil
	}
	condition, err := olm.New(uncached)
	if err != nil {
		return fmt.Errorf("connect to OLM: %w", err)
	}
	reconciler := &upgradeable.Reconciler{Client: mgr.GetClient(), Condition: condition, Clock: clock.RealClock{}}
	if err := reconciler.Release(ctx); err != nil {
		// Do not stop managing clusters because of this.
		ctrl.Log.WithName("setup").Error(err, "Failed to release an overdue Upgradeable condition")
	}
	// This precedes readiness, and therefore the deletion of the replaced release.
	pod := types.NamespacedName{Namespace: options.podNamespace, Name: options.podName}
	if err := olm.AdoptCertificate(ctx, uncached, pod, options.conditionName); err != nil {
		ctrl.Log.WithName("setup").Error(err, "Failed to adopt the webhook certificate; OLM may restart the operator once more")
	}

	return reconciler.SetupWithManager(mgr)
}

// findOperatorImage returns the image from which instances copy the manager binary: the configured one, or else the
// image of the operator's pod.
func findOperatorImage(ctx context.Context, reader client.Reader, options *operatorOptions) (string, error) {
	if options.operatorImage != "" {
		return options.operatorImage, nil
	}
	if options.podName == "" || options.podNamespace == "" {
		return "", errors.New("set --operator-image or OPERATOR_IMAGE: outside a pod the operator cannot detect the image that contains the manager binary")
	}
	pod := &corev1.Pod{}
	if err := reader.Get(ctx, types.NamespacedName{Namespace: options.podNamespace, Name: options.podName}, pod); err != nil {
		return "", fmt.Errorf("detect the operator image: %w", err)
	}
	for _, c := range pod.Spec.Containers {
		if c.Name == managerContainer {
			return c.Image, nil
		}
	}

	return "", fmt.Errorf("pod %s has no container %s; set --operator-image", options.podName, managerContainer)
}
