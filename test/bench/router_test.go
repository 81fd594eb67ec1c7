// SPDX-License-Identifier: Apache-2.0

//go:build bench

package bench

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

// TestRouterDrain prints the longest write gap of a drain of the primary's node, through -rw and through the router.
// Both are measured in turn on one cluster. Only the primary's pod is evicted.
func TestRouterDrain(t *testing.T) {
	ns := namespace(t)
	k := keelson{cluster(t, ns, "routed", 3, func(s *mysqlv1.MySQLClusterSpec) { s.Router = framework.Router() })}
	eventually(t, func() error { return env.HasRouters(t.Context(), k.MySQLCluster, mysqlv1.DefaultRouterReplicas) })
	from, err := env.Run(t.Context(), env.Application(ns, "client", k.secret()))
	must(t, err)

	direct, routed := &disruption{name: "Service -rw"}, &disruption{name: "router"}
	for range runs {
		direct.measure(t, from, k.hosts(), func() { drainPrimary(t, k) })
		routed.measure(t, from, naming.ServiceHost(ns, naming.Router(k.Name)), func() { drainPrimary(t, k) })
	}
	fmt.Println(strings.Join([]string{
		title(t, "Drain of the primary's node"),
		"| | longest write gap, median | maximum | time until all instances are in sync, median |", "|---|---|---|---|",
		direct.row(), routed.row(),
	}, "\n"))
}

func drainPrimary(t *testing.T, k keelson) {
	t.Helper()
	old, err := k.primary(t.Context(), framework.Container{})
	must(t, err)
	node, err := env.Node(t.Context(), old.Namespace, old.Pod)
	must(t, err)
	uncordon, err := framework.Drain(t.Context(), node, appsv1.StatefulSetPodNameLabel+"="+old.Pod)
	must(t, errors.Join(err, uncordon()))
	eventually(t, func() error {
		if _, err := k.primary(t.Context(), old); err != nil {
			return err
		}
		return k.healthy(t.Context())
	})
}
