// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/onsi/gomega"
	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/keelson-dev/mysql-operator/internal/pki"
)

// unusedAddress returns a local address on which nothing listens.
func unusedAddress() string {
	listener := httptest.NewServer(http.NotFoundHandler())
	defer listener.Close()
	return listener.Listener.Addr().String()
}

func probeStatus(address, path string) int {
	response, err := http.Get("http://" + address + path)
	if err != nil {
		return 0
	}
	defer func() { _ = response.Body.Close() }()
	return response.StatusCode
}

func TestOperatorStaysAliveWithoutTheAPIServer(t *testing.T) {
	g := gomega.NewWithT(t)
	var attempts atomic.Int64
	config := &rest.Config{Host: "http://" + unusedAddress(), Dial: func(ctx context.Context, network, address string) (net.Conn, error) {
		attempts.Add(1)
		return new(net.Dialer).DialContext(ctx, network, address)
	}}
	options := &operatorOptions{probeAddress: unusedAddress()}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	ended := make(chan error, 1)
	go func() { ended <- startOperator(ctx, config, options) }()
	g.Eventually(attempts.Load, time.Minute).Should(gomega.BeNumerically(">", 1))
	g.Expect(probeStatus(options.probeAddress, "/healthz")).To(gomega.Equal(http.StatusOK))
	g.Expect(probeStatus(options.probeAddress, "/readyz")).To(gomega.Equal(http.StatusServiceUnavailable))
	cancel()
	g.Expect(<-ended).To(gomega.Succeed())
}

func TestOperatorStartsWhenTheAPIServerReturns(t *testing.T) {
	config, address := server.Config(t), unusedAddress()
	var attempts atomic.Int64
	config.Dial = func(ctx context.Context, network, address string) (net.Conn, error) {
		if attempts.Add(1) == 1 {
			return nil, errors.New("no route to host")
		}
		return new(net.Dialer).DialContext(ctx, network, address)
	}
	if err := awaitAPIServer(t.Context(), config, address); err != nil || attempts.Load() < 2 {
		t.Fatalf("awaitAPIServer() = %v after %d attempts", err, attempts.Load())
	}
	if status := probeStatus(address, "/healthz"); status != 0 {
		t.Errorf("the probe port, which the manager needs, still answers %d", status)
	}
}

func TestOperatorDoesNotWaitForAMissingPermission(t *testing.T) {
	config := server.Config(t)
	config.Impersonate.UserName = "user-without-a-role"
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if err := awaitAPIServer(ctx, config, "0"); err != nil || ctx.Err() != nil {
		t.Errorf("awaitAPIServer() = %v, and the context has %v", err, ctx.Err())
	}
}

func TestLeaseDurationComesFromFlagsAndEnvironment(t *testing.T) {
	namespace := server.Namespace(t)
	variables := map[string]string{
		"POD_NAMESPACE": namespace, "CLUSTER_DOMAIN": "Corp.Example.",
		"LEADER_ELECT_LEASE_DURATION": "30s", "LEADER_ELECT_RENEW_DEADLINE": "20s",
	}
	options, err := parseOperatorOptions([]string{"--leader-elect", "--leader-elect-lease-duration=40s", "--health-probe-bind-address=0"},
		func(name string) string { return variables[name] })
	if err != nil {
		t.Fatal(err)
	}
	if options.lease != (leaseTimes{40 * time.Second, 20 * time.Second, time.Second}) || options.clusterDomain != "corp.example" {
		t.Errorf("got the lease %+v and the domain %q", options.lease, options.clusterDomain)
	}
	mgr, err := newManager(t.Context(), server.Config(t), options, &pki.Store{})
	if err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- mgr.Start(t.Context()) }()
	t.Cleanup(func() {
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
	awaitElected(t, mgr)
	lease := &coordinationv1.Lease{}
	if err := server.Client(t).Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: leaderElectionID}, lease); err != nil {
		t.Fatal(err)
	}
	if got := *lease.Spec.LeaseDurationSeconds; got != 40 {
		t.Errorf("the Lease lasts %d s, want 40", got)
	}
}

func TestOperatorRefusesBadInfrastructureFlags(t *testing.T) {
	for argument, want := range map[string]string{
		"--leader-elect-lease-duration=5s":   "longer than --leader-elect-renew-deadline",
		"--leader-elect-lease-duration=5.5s": "whole number of seconds",
		"--leader-elect-retry-period=4.5s":   "1.2 times",
		"--leader-elect-retry-period=0":      "must be positive",
		"--cluster-domain=https://corp":      "--cluster-domain must be a DNS name",
	} {
		if _, err := parseOperatorOptions([]string{argument}, func(string) string { return "" }); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s gave %v, want an error with %q", argument, err, want)
		}
	}
}
