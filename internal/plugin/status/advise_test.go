// SPDX-License-Identifier: Apache-2.0

package status

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/testing/plugintest"
)

func TestAdviseShowsRecommendationsAndHistory(t *testing.T) {
	at := metav1.NewTime(time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC))
	c := plugintest.Healthy()
	c.Spec.Autopilot = mysqlv1.AutopilotSpec{Mode: mysqlv1.AutopilotAuto}
	plugintest.SetCondition(c, mysqlv1.ConditionPerformanceNormal, metav1.ConditionTrue, "WithinBaseline", "")
	c.Status.Autopilot = &mysqlv1.AutopilotStatus{
		Recommendations: []mysqlv1.AutopilotRecommendation{
			{Job: mysqlv1.JobGuard, Reason: "LongQuery", Message: "Too long", Evidence: "70s", Patch: `{"users":["o'neil"]}`, Time: at},
			{Job: mysqlv1.JobAdvice, Reason: "RedundantIndex", Message: "Drop it", SQL: "ALTER TABLE t DROP INDEX i;"},
		},
		Action: &mysqlv1.AutopilotAction{
			Job: mysqlv1.JobCPU, Reason: "Busy", From: "1", To: "1500m",
			Phase: mysqlv1.AutopilotVerifying, Deadline: at,
		},
		History: []mysqlv1.AutopilotRecord{{
			Job: mysqlv1.JobGuard, Reason: "LongQuery", From: "orders-0", Evidence: "61s", Message: "Canceled",
			Result: mysqlv1.AutopilotKept, Time: at,
		}},
	}
	want := `Mode:                Auto
PerformanceNormal:   True (WithinBaseline)

1. LongQuery (Guard), since 2026-01-02T03:04:05Z
   Too long
   Evidence: 70s
   Apply:    kubectl patch mysqlcluster -n shop orders --type merge -p '{"users":["o'\''neil"]}'

2. RedundantIndex (Advice)
   Drop it
   SQL:      ALTER TABLE t DROP INDEX i;

In progress:
  Verifying, until 2026-01-02T03:04:05Z at the latest: CPU from 1 to 1500m (Busy)

History:
  2026-01-02T03:04:05Z Kept: Guard (LongQuery)
    61s
    Canceled
`
	got := kubectl.Run(t, interceptor.Funcs{}, []client.Object{c}, "", "advise", "orders")
	if diff := cmp.Diff(want, got.Out); got.Err != nil || diff != "" {
		t.Errorf("error %v, output (-want +got):\n%s", got.Err, diff)
	}
}

func TestAdviseWithoutAutopilotStatusSaysSo(t *testing.T) {
	if got, want := renderAdvice(plugintest.Healthy()), "Mode:   Recommend\n\nNo recommendations."; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
