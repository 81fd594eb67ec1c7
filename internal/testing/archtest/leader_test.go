// SPDX-License-Identifier: Apache-2.0

package archtest

import (
	"regexp"
	"strings"
	"testing"
)

// The manager starts every controller on every replica. One that is built without leader.Complete would act on the
// standby too.
func TestControllersActOnlyOnLeader(t *testing.T) {
	const standby = "internal/controller/mysqlcluster/standby.go" // writes nothing
	builder, gate := regexp.MustCompile(`NewControllerManagedBy\(|\bcontroller\.New(Typed)?(Unmanaged)?\(`), regexp.MustCompile(`\bleader\.Complete\(`)
	var found []string
	for _, name := range files(t, "internal/controller/*/*.go", "cmd/manager/*.go") {
		if text := read(t, name); !strings.HasSuffix(name, "_test.go") && len(builder.FindAll(text, -1)) > len(gate.FindAll(text, -1)) {
			found = append(found, name)
		}
	}
	if len(found) != 1 || found[0] != standby {
		t.Errorf("controllers are built without leader.Complete in %v, want only in %s", found, standby)
	}
}
