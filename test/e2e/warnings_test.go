// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

// expectNoWarnings checks that the operator has emitted no warning in a cluster's namespace, except for the faults that
// the test has provoked.
func expectNoWarnings(t *testing.T, c *mysqlv1.MySQLCluster, provoked ...mysqlv1.Reason) {
	t.Helper()
	list := &corev1.EventList{}
	must(t, env.List(t.Context(), list, client.InNamespace(c.Namespace)))
	ours := slices.DeleteFunc(list.Items, func(e corev1.Event) bool { return e.ReportingController != "mysql-operator" })
	if len(ours) == 0 {
		t.Error("found no event of the operator, not even those of the bootstrap")
	}
	for _, e := range ours {
		if e.Type == corev1.EventTypeWarning && !slices.Contains(provoked, mysqlv1.Reason(e.Reason)) {
			t.Errorf("a requested operation caused the warning %s at %s: %s", e.Reason, e.EventTime, e.Message)
		}
	}
}
