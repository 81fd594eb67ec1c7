// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
)

// Without a CPU limit, the manager of a small container sees all CPUs of its node.
func TestSmallInstanceIsNotSizedForALargeNode(t *testing.T) {
	t.Setenv("GOMAXPROCS", "64")
	w := newSerialWorld(t, 1)
	w.build(1)

	w.admin("db-0").expect(`SELECT @@innodb_read_io_threads, VARIABLE_SOURCE FROM performance_schema.variables_info
		WHERE VARIABLE_NAME = 'innodb_read_io_threads'`, "4\tEXPLICIT")
	environment, err := os.ReadFile(fmt.Sprintf("/proc/%d/environ", w.instances["db-0"].mysqldPID()))
	w.must(err)
	if !slices.Contains(strings.Split(string(environment), "\x00"), "MALLOC_ARENA_MAX=8") {
		t.Error("mysqld is not limited to eight arenas")
	}
}
