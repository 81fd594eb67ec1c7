// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/cli-runtime/pkg/genericclioptions"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

func noMetrics(context.Context, genericclioptions.RESTClientGetter, types.NamespacedName) ([]byte, error) {
	return nil, errors.New("forbidden")
}

// countsFrom reads the given metrics by pod. Those of other pods are forbidden.
func countsFrom(t *testing.T, c *mysqlv1.MySQLCluster, metrics map[string]string) liveCounts {
	t.Helper()
	s := session{Tool: Tool{ReadMetrics: func(_ context.Context, _ genericclioptions.RESTClientGetter, pod types.NamespacedName) ([]byte, error) {
		if text, found := metrics[pod.Name]; found {
			return []byte(text), nil
		}
		return nil, errors.New("forbidden")
	}}}
	return s.readCounts(t.Context(), c)
}

// The stored status says "=" for orders-1 and "-2" for orders-2.
func TestStatusShowsUnappliedTransactions(t *testing.T) {
	older := func(executed int) string { return fmt.Sprintln(executedMetric, executed) }
	current := func(executed, unapplied int) string {
		return older(executed) + fmt.Sprintln(unappliedMetric, unapplied)
	}
	for name, test := range map[string]struct {
		metrics map[string]string
		want    []string
	}{
		"under load": {
			map[string]string{"orders-0": current(9000, 0), "orders-1": current(2950, 6042), "orders-2": current(9001, 0), "reader": current(1, 77)},
			[]string{"9000 0 - node1", "-6050 6042 - node2", "= 0 - node3", "reader yes Serving 77"},
		},
		"with older managers": {map[string]string{"orders-0": older(9000), "orders-1": older(2950)}, []string{"-6050 - - node2"}},
		"without the primary": {map[string]string{"orders-1": current(2950, 6042)}, []string{"-6042 6042 - node2", "-2 - - node3"}},
		"without permission":  {nil, []string{"GTIDS may be outdated: the metrics of orders-0, orders-1, orders-2", "pods/proxy"}},
	} {
		t.Run(name, func(t *testing.T) {
			c := healthy()
			c.Status.ReadReplicas = []mysqlv1.ReadReplicaStatus{{Name: "reader", Serving: true, State: mysqlv1.ReadReplicaServing}}
			got := strings.Join(strings.Fields(renderStatus(c, countsFrom(t, c, test.metrics))), " ")
			for _, want := range test.want {
				mustContain(t, got, want)
			}
		})
	}
}
