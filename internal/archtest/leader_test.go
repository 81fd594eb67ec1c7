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
	ungated := regexp.MustCompile(`(?m)(\.|^\s*)(Complete|Build)\((r|s|reconciler)\)|\bcontroller\.New(Typed)?\(`)
	var found []string
	for _, name := range files(t, "internal/controller/*/*.go", "cmd/manager/*.go") {
		if !strings.HasSuffix(name, "_test.go") && ungated.Match(read(t, name)) {
			found = append(found, name)
		}
	}
	if len(found) != 1 || found[0] != standby {
		t.Errorf("controllers are built without leader.Complete in %v, want only in %s", found, standby)
	}
}
