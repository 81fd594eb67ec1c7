// SPDX-License-Identifier: Apache-2.0

package monitoring

import (
	"encoding/json"
	"fmt"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/testing/golden"
)

const ruleHeader = `# Alerts about the operator and about MySQLBackupSchedules. Those about a MySQLCluster are in its own PrometheusRule.
# Generated from internal/observability/monitoring. Run make generate.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  labels:
    app.kubernetes.io/name: mysql-operator
    app.kubernetes.io/managed-by: kustomize
  name: alerts
  namespace: system
spec:
  groups:
  - name: mysql-operator
    rules:
`

// Each value is on one line, because make/chart.mk escapes the templates line by line.
const ruleFormat = `    - alert: %s
      expr: |-
        %s
      for: %s
      labels:
        severity: %s
      annotations:
        summary: %q
        description: %q
        runbook_url: %s
`

func TestConfigHasOperatorAlerts(t *testing.T) {
	text := []byte(ruleHeader)
	for _, a := range OperatorAlerts() {
		text = fmt.Appendf(text, ruleFormat, a.Name, a.Expr, a.For, a.Severity, a.Summary, a.Description, a.RunbookURL())
	}
	golden.Compare(t, "../../../config/prometheus/alerts.yaml", text)
}

func TestConfigHasSharedDashboard(t *testing.T) {
	text, err := json.MarshalIndent(SharedDashboard(), "", "  ")
	if err != nil {
		t.Fatal(err)
	}
	golden.Compare(t, "../../../config/grafana/mysql-clusters.json", append(text, '\n'))
}
