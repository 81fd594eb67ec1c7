// SPDX-License-Identifier: Apache-2.0

package archtest

import "testing"

// The size limits of the cluster controller's types. Lower them when they shrink.
const (
	maxReconcilerMethods = 126
	maxScopeMethods      = 58
)

// Every feature touches the cluster controller, which could otherwise absorb them all.
func TestClusterControllerSizeIsCapped(t *testing.T) {
	structs, methods := declaredTypes(t, "internal/controller/mysqlcluster")
	for name, limit := range map[string]int{"Reconciler": maxReconcilerMethods, "scope": maxScopeMethods} {
		if structs[name] == nil {
			t.Fatalf("internal/controller/mysqlcluster has no struct %s", name)
		}
		if _, got := typeSize(name, structs, methods); got > limit {
			t.Errorf("mysqlcluster.%s has %d methods, at most %d are allowed: put new features in their own package "+
				"with its own input type; see internal/controller/mysqlcluster/certificates", name, got, limit)
		}
	}
}
