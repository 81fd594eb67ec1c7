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

	"github.com/keelson-dev/mysql-operator/internal/controller/integrations"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster"
	"github.com/keelson-dev/mysql-operator/internal/controller/storageversion"
	"github.com/keelson-dev/mysql-operator/internal/controller/upgradeable"
	"github.com/keelson-dev/mysql-operator/internal/events"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/metrics"
	"github.com/keelson-dev/mysql-operator/internal/olm"
	"github.com/keelson-dev/mysql-operator/internal/planner"
	"github.com/keelson-dev/mysql-operator/internal/resources"
)

// managerContainer is the operator's container in its own pod.
const managerContainer = "manager"

// addControllers constructs everything that the manager runs.
func addControllers(ctx context.Context, mgr ctrl.Manager, options *operatorOptions) error {
	// A client without a cache: for what is read once, and for the OperatorCondition.
	uncached, err := client.New(mgr.GetConfig(), client.Options{Scheme: mgr.GetScheme(), Mapper: mgr.GetRESTMapper()})
	if err != nil {
		return fmt.Errorf("create uncached client: %w", err)
	}
	// First: by its OperatorCondition, an operator that ends at each start must not keep out the release that mends it. Where there are clusters
	// OLM asks for their conversion as well, and docs/upgrades.md says what helps.
	if err := addOLM(ctx, mgr, uncached, options); err != nil {
		return err
	}
	features, err := addFeatures(mgr)
	if err != nil {
		return err
	}
	if err := addMigrator(ctx, mgr, uncached); err != nil {
		return err
	}
	image, err := findOperatorImage(ctx, uncached, options)
	if err != nil {
		return err
	}
	operatorMetrics, err := metrics.New(controllermetrics.Registry)
	if err != nil {
		return fmt.Errorf("make metrics: %w", err)
	}
	reconciler := &mysqlcluster.Reconciler{
		Client:    kube.NewClient(mgr.GetClient(), uncached),
		Uncached:  mgr.GetAPIReader(),
		Instances: mysqlcluster.NewPool(instances.NewPool(ctx), clock.RealClock{}),
		Platform: resources.Platform{
			OperatorImage:     image,
			MySQLRepository:   options.mysqlRepository,
			MySQLImages:       relatedMySQLImages(os.Environ()),
			OperatorNamespace: options.podNamespace,
			AssignsUsers:      features.AssignsUsers(),
		},
		Monitoring: features.HasPodMonitors,
		Alerting:   features.HasPrometheusRules,
		Events:     events.NewRecorder(mgr.GetEventRecorder("mysql-operator"), clock.RealClock{}),
		Metrics:    operatorMetrics,
		Clock:      clock.RealClock{},
		Plan:       planner.Plan,
		Retries:    options.rateLimiter(),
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

// addMigrator refuses to go on where a newer operator has stored objects. The standby refuses too, before it could lead.
func addMigrator(ctx context.Context, mgr ctrl.Manager, uncached client.Client) error {
	migrator := &storageversion.Migrator{Client: uncached}
	if err := migrator.Check(ctx); err != nil {
		return err
	}
	if err := mgr.Add(migrator); err != nil {
		return fmt.Errorf("add migration of stored objects: %w", err)
	}

	return nil
}

// addOLM tells OLM when the operator may be upgraded, and makes what OLM does not. Elsewhere nobody asks.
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
		// This is no reason to stop serving databases.
		ctrl.Log.WithName("setup").Error(err, "Telling OLM that an upgrade has waited long enough")
	}

	writer := &integrations.Writer{Client: uncached, Namespace: options.podNamespace, Clock: clock.RealClock{}}
	if err := mgr.Add(writer); err != nil {
		return fmt.Errorf("add integrations: %w", err)
	}

	return reconciler.SetupWithManager(mgr)
}

// findOperatorImage returns the image that instances take the manager binary from: the one asked for, else that of
// the pod this process runs in. An operator outside Kubernetes must be operatorMetrics.
func findOperatorImage(ctx context.Context, reader client.Reader, options *operatorOptions) (string, error) {
	if options.operatorImage != "" {
		return options.operatorImage, nil
	}
	if options.podName == "" || options.podNamespace == "" {
		return "", errors.New("say with --operator-image (or OPERATOR_IMAGE) which image instances take the manager binary from: outside a pod it cannot be found out")
	}
	pod := &corev1.Pod{}
	if err := reader.Get(ctx, types.NamespacedName{Namespace: options.podNamespace, Name: options.podName}, pod); err != nil {
		return "", fmt.Errorf("find out the operator's own image: %w", err)
	}
	for _, c := range pod.Spec.Containers {
		if c.Name == managerContainer {
			return c.Image, nil
		}
	}

	return "", fmt.Errorf("pod %s has no container %s; say the image with --operator-image", options.podName, managerContainer)
}
