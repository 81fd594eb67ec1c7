// SPDX-License-Identifier: Apache-2.0

package routermetrics

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"
)

func TestPortsAreCountedSeparately(t *testing.T) {
	m, sessions := New(100), 0
	causes := []string{"failure", "lock"}
	writes := m.Port("writes", causes, func() int { return sessions }, func() int { return 1 })
	m.Port("reads", causes, func() int { return 0 }, func() int { return 2 })
	sessions = 7
	writes.Moved()
	writes.Closed("lock")
	writes.Waited(250 * time.Millisecond)

	response := httptest.NewRecorder()
	m.Handler().ServeHTTP(response, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/metrics", nil))
	for _, want := range []string{
		`mysql_router_max_sessions 100`,
		`mysql_router_sessions{port="writes"} 7`,
		`mysql_router_targets{port="reads"} 2`,
		`mysql_router_moved_sessions_total{port="writes"} 1`,
		`mysql_router_moved_sessions_total{port="reads"} 0`,
		`mysql_router_closed_sessions_total{cause="lock",port="writes"} 1`,
		`mysql_router_closed_sessions_total{cause="failure",port="writes"} 0`,
		`mysql_router_closed_sessions_total{cause="lock",port="reads"} 0`,
		`mysql_router_wait_seconds_sum{port="writes"} 0.25`,
		`# TYPE go_goroutines gauge`,
	} {
		if !strings.Contains(response.Body.String(), want+"\n") {
			t.Errorf("the metrics lack %s", want)
		}
	}
}
