// SPDX-License-Identifier: Apache-2.0

package mycnf

import (
	"strconv"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

func TestMoreConnectionsDoNotEnlargePerformanceSchema(t *testing.T) {
	flags := []string{"--max-connections=500", "--table-definition-cache=400"}
	flags = append(flags, DivideMemory(512*miB, nil).Flags()...)
	used := mysqld.StartBare(t, flags...).Query(t, `SELECT SUM(CURRENT_NUMBER_OF_BYTES_USED) DIV 1048576
		FROM performance_schema.memory_summary_global_by_event_name WHERE EVENT_NAME LIKE 'memory/performance_schema/%'`)
	if mib, err := strconv.Atoi(strings.TrimSpace(used)); err != nil || mib > 180 {
		t.Errorf("performance_schema uses %s MiB; want at most 180", used)
	}
}
