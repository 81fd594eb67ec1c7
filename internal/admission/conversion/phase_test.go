// SPDX-License-Identifier: Apache-2.0

package conversion

import (
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	mysqlv1alpha1 "github.com/keelson-dev/mysql-operator/api/v1alpha1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
)

func TestPhaseSumsUpTheConditions(t *testing.T) {
	tests := map[string]struct {
		phase     string
		available metav1.ConditionStatus // empty: no condition
		reason    string
		upToDate  string
		want      mysqlv1alpha1.Phase
	}{
		"not reconciled yet":                          {want: mysqlv1alpha1.PhasePending},
		"a volume has not reported":                   {phase: "Pending", available: metav1.ConditionFalse, reason: "WaitingForInstances", want: mysqlv1alpha1.PhasePending},
		"the data is being initialized":               {phase: "Initializing", available: metav1.ConditionFalse, reason: "Bootstrapping", want: mysqlv1alpha1.PhaseInitializing},
		"writes are accepted":                         {phase: "Running", available: metav1.ConditionTrue, reason: "PrimaryOpen", want: mysqlv1alpha1.PhaseRunning},
		"writes are accepted and a replica is lost":   {phase: "Degraded", available: metav1.ConditionTrue, reason: "PrimaryOpen", want: mysqlv1alpha1.PhaseRunning},
		"the operator does not reach the primary":     {phase: "Unavailable", available: metav1.ConditionUnknown, reason: "PrimaryUnreachable", want: mysqlv1alpha1.PhaseRunning},
		"another primary is being made":               {phase: "Unavailable", available: metav1.ConditionFalse, reason: "ElectingPrimary", want: mysqlv1alpha1.PhasePending},
		"mysqld is down and starts again":             {phase: "Unavailable", available: metav1.ConditionFalse, reason: "PrimaryDown", want: mysqlv1alpha1.PhasePending},
		"an acknowledged write may be lost":           {phase: "Unavailable", available: metav1.ConditionFalse, reason: "PrimaryLost", want: mysqlv1alpha1.PhaseFailed},
		"a kept volume is missing":                    {phase: "Pending", available: metav1.ConditionFalse, reason: "AdoptRefused", want: mysqlv1alpha1.PhaseFailed},
		"the spec cannot be carried out":              {phase: "Pending", upToDate: "InvalidSpec", want: mysqlv1alpha1.PhaseFailed},
		"a running cluster got a spec that cannot be": {phase: "Running", available: metav1.ConditionTrue, upToDate: "InvalidSpec", want: mysqlv1alpha1.PhaseRunning},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			status := mysqlv1.MySQLClusterStatus{Phase: test.phase}
			if test.available != "" {
				status.Conditions = append(status.Conditions, metav1.Condition{Type: string(mysqlv1.ConditionAvailable), Status: test.available, Reason: test.reason})
			}
			if test.upToDate != "" {
				status.Conditions = append(status.Conditions, metav1.Condition{Type: string(mysqlv1.ConditionUpToDate), Status: metav1.ConditionFalse, Reason: test.upToDate})
			}
			if got := phaseOf(status); got != test.want {
				t.Errorf("phase is %s, want %s", got, test.want)
			}
		})
	}
}

// A renamed planner reason would otherwise go unnoticed here.
func TestReasonsOfFailedExist(t *testing.T) {
	for _, reason := range userActionReasons() {
		own := slices.Contains([]mysqlv1.Reason{mysqlv1.ReasonSeriesRefused, mysqlv1.ReasonInvalidSpec, mysqlv1.ReasonAcceptanceRequired}, mysqlv1.Reason(reason))
		if !own && !slices.Contains(planner.Reasons(), planner.Reason(reason)) {
			t.Errorf("the planner has no reason %s", reason)
		}
	}
}
