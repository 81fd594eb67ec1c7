// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"net"
	"os"
	"os/signal"
	"strconv"
	"syscall"

	"github.com/go-logr/logr"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/router"
)

// runRouter runs a router pod. It is configured by the environment variables of the pod template.
func runRouter(args []string) error {
	if err := flag.NewFlagSet("router", flag.ContinueOnError).Parse(args); err != nil {
		return err
	}
	namespace, cluster := os.Getenv(naming.EnvNamespace), os.Getenv(naming.EnvCluster)
	if namespace == "" || cluster == "" {
		return fmt.Errorf("%s and %s must be set", naming.EnvNamespace, naming.EnvCluster)
	}
	ctx, cancel := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer cancel()
	address := func(host string, port int) string { return net.JoinHostPort(host, strconv.Itoa(port)) }
	var failed error
	listen := func(port int) net.Listener {
		listener, err := new(net.ListenConfig).Listen(ctx, "tcp", address("", port))
		failed = errors.Join(failed, err)
		return listener
	}
	listeners := router.Listeners{
		Writes: listen(naming.PortRouterWrites), Reads: listen(naming.PortRouterReads),
		Probes: listen(naming.PortProbes), Metrics: listen(naming.PortMetrics),
	}
	if failed != nil {
		return failed
	}
	limitMemory()
	memory, _ := softMemoryLimit(os.DirFS(cgroupRoot))
	return router.Run(ctx, router.Config{
		Namespace: namespace, Cluster: cluster, TLSDir: naming.PathTLS, MaxSessions: router.MaxSessions(memory),
		// The first search domain of the pod is that of its namespace.
		LookUp: func(ctx context.Context) ([]string, error) {
			return net.DefaultResolver.LookupHost(ctx, naming.Headless(cluster))
		},
		Locate: func(host string) (manager, mysql string) {
			return address(host, naming.PortManager), address(host, naming.PortMySQL)
		},
		Log: logr.FromSlogHandler(slog.NewJSONHandler(os.Stdout, nil)),
	}, listeners)
}
