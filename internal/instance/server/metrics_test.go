// SPDX-License-Identifier: Apache-2.0

package server

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/go-logr/logr"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// Alerts need the process start time to detect a container that is killed repeatedly.
func TestMetricsIncludeProcessStartTime(t *testing.T) {
	response := httptest.NewRecorder()
	handler := Metrics(NewHub(&wire.Snapshot{}), func() Usage { return Usage{} }, logr.Discard())
	handler.ServeHTTP(response, httptest.NewRequestWithContext(t.Context(), http.MethodGet, PathMetrics, nil))
	if !strings.Contains(response.Body.String(), "\nprocess_start_time_seconds ") {
		t.Errorf("the answer has no process_start_time_seconds:\n%s", response.Body)
	}
}
