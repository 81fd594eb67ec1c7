// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"net/http"

	"github.com/go-logr/logr"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	controllermetrics "sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/keelson-dev/mysql-operator/internal/controller/audittrail"
	"github.com/keelson-dev/mysql-operator/internal/kube/leader"
	"github.com/keelson-dev/mysql-operator/internal/observability/audit"
	"github.com/keelson-dev/mysql-operator/internal/observability/metrics"
)

// startAudit returns the recorder, and starts sending its records to the sink. Call stop after the manager has
// returned. As one of the manager's runnables, the sender would stop before the webhooks, and miss their last records.
func startAudit(ctx context.Context, mgr ctrl.Manager, log logr.Logger, config audit.SinkConfig) (recorder *audit.Recorder, stop func(), err error) {
	meter, err := metrics.NewAudit(controllermetrics.Registry, audit.LostQueueFull, audit.LostRejected)
	if err != nil {
		return nil, nil, err
	}
	recorder = &audit.Recorder{Log: log, Clock: clock.RealClock{}}
	watcher := &audittrail.Watcher{Recorder: recorder, Metrics: meter, Role: leader.Of(mgr)}
	if err := watcher.Watch(ctx, mgr.GetCache()); err != nil || config.URL == "" {
		return recorder, func() {}, err
	}
	sink, err := audit.NewSink(config, http.ProxyFromEnvironment)
	if err != nil {
		return nil, nil, err
	}
	queue := audit.NewQueue(sink, meter, clock.RealClock{}, ctrl.Log.WithName("audit-sink"))
	recorder.Send = queue.Add
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	done := make(chan struct{})
	go func() {
		defer close(done)
		queue.Run(ctx)
	}()

	return recorder, func() {
		cancel()
		<-done
	}, nil
}
