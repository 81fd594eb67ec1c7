// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/keelson-dev/mysql-operator/internal/observability/diagnosis"
)

func TestReportIsPrintedDespiteMissingObjects(t *testing.T) {
	r := runTool(t, managers(nil), healthy(), nil, "report", "orders")
	var report diagnosis.Report
	if err := yaml.UnmarshalStrict([]byte(r.out), &report); err != nil || r.err != nil || len(report.Instances) != 3 {
		t.Fatalf("the output is %s, %v, %v", r.out, r.err, err)
	}
	mustContain(t, r.reported, "the report about orders-2 lacks the pod")
	if r := runTool(t, Tool{}, healthy(), nil, "report", "orders", "other"); r.err == nil {
		t.Error("the command accepted an unknown instance")
	}
}
