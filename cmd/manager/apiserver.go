// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

const (
	// apiServerInterval is the delay between attempts to reach the API server at startup.
	apiServerInterval = time.Second
	// apiServerTimeout limits one attempt.
	apiServerTimeout = 5 * time.Second
	// apiServerProbe is an object that the operator may read. Unlike /version, it also needs etcd.
	apiServerProbe = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/mysqlclusters." + naming.Group
)

// awaitAPIServer returns when the API server answers or ctx is canceled. An operator that exited instead would be in
// CrashLoopBackOff for up to five minutes after the API server is back, and no cluster could fail over in that time.
func awaitAPIServer(ctx context.Context, config *rest.Config, probeAddress string) error {
	api, err := discovery.NewDiscoveryClientForConfig(config)
	if err != nil {
		return fmt.Errorf("create API server client: %w", err)
	}
	stop, err := serveLiveness(ctx, probeAddress)
	if err != nil {
		return err
	}
	defer stop()
	err = wait.PollUntilContextCancel(ctx, apiServerInterval, true, func(ctx context.Context) (bool, error) {
		err := api.RESTClient().Get().AbsPath(apiServerProbe).Timeout(apiServerTimeout).MaxRetries(0).Do(ctx).Error()
		if isOutage(err) {
			ctrl.Log.WithName("setup").Info("Waiting for the API server", "cause", err.Error())
		}

		return !isOutage(err), nil
	})
	if err != nil && ctx.Err() == nil {
		return fmt.Errorf("wait for the API server: %w", err)
	}

	return nil
}

// isOutage is false for a refusal, such as a missing permission or CRD. Waiting would hide it, so startup goes on and
// reports it.
func isOutage(err error) bool {
	if refusal, ok := errors.AsType[*apierrors.StatusError](err); ok {
		code := refusal.Status().Code

		return code >= http.StatusInternalServerError || code == http.StatusTooManyRequests
	}

	return err != nil
}

// serveLiveness answers the probes until the manager takes over their port: the operator is alive and not ready.
// Without it, the kubelet would kill an operator that waits for the API server.
func serveLiveness(ctx context.Context, address string) (stop func(), err error) {
	if address == "" || address == "0" {
		return func() {}, nil
	}
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", address)
	if err != nil {
		return nil, fmt.Errorf("listen for health probes: %w", err)
	}
	probes := &http.Server{
		ReadHeaderTimeout: apiServerTimeout,
		Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path != "/healthz" {
				http.Error(w, "waiting for the API server", http.StatusServiceUnavailable)
			}
		}),
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		_ = probes.Serve(listener) // if it fails, so does the liveness probe
	}()

	return func() {
		_ = probes.Close()
		<-done // Serve has released the port
	}, nil
}
