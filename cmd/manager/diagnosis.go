// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"io"

	corev1 "k8s.io/api/core/v1"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/keelson-dev/mysql-operator/internal/controller/crashloop"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster"
	"github.com/keelson-dev/mysql-operator/internal/observability/diagnosis/collect"
	"github.com/keelson-dev/mysql-operator/internal/task/taskpod"
)

// addDiagnosis adds the controller that writes diagnosis reports. It shares the dependencies of the cluster controller.
func addDiagnosis(mgr ctrl.Manager, shared *mysqlcluster.Reconciler, snapshots crashloop.Snapshots) error {
	core, err := corev1client.NewForConfigAndClient(mgr.GetConfig(), mgr.GetHTTPClient())
	if err != nil {
		return fmt.Errorf("create client for pod logs: %w", err)
	}
	openLog := func(ctx context.Context, pod client.ObjectKey, options *corev1.PodLogOptions) (io.ReadCloser, error) {
		return core.Pods(pod.Namespace).GetLogs(pod.Name, options).Stream(ctx)
	}
	reconciler := &crashloop.Reconciler{
		Runner:    taskpod.Runner{Client: shared.Client, Uncached: shared.Uncached, Fetcher: taskpod.HTTPFetcher{}},
		Collector: collect.Collector{Reader: shared.Uncached, OpenLog: openLog},
		Instances: snapshots, Platform: shared.Platform, Events: shared.Events, Clock: shared.Clock,
	}

	return reconciler.SetupWithManager(mgr)
}
