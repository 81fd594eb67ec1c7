// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"slices"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

func TestUpdateStrategyErrorsNameTheField(t *testing.T) {
	hour := metav1.Duration{Duration: time.Hour}
	for want, strategy := range map[string]mysqlv1.UpdateStrategySpec{
		"":                  {Soak: &metav1.Duration{}, Window: &mysqlv1.MaintenanceWindow{Schedule: "0 3 * * 0", Duration: hour}},
		"s.soak":            {Soak: &metav1.Duration{Duration: -time.Second}},
		"s.timeout":         {Timeout: &metav1.Duration{Duration: time.Second}},
		"s.window.schedule": {Window: &mysqlv1.MaintenanceWindow{Schedule: "Sunday", Duration: hour}},
		"s.window.timeZone": {Window: &mysqlv1.MaintenanceWindow{Schedule: "@daily", Duration: hour, TimeZone: "Mars"}},
		"s.window.duration": {Window: &mysqlv1.MaintenanceWindow{Schedule: "@daily"}},
	} {
		var got string
		for _, err := range validateUpdateStrategy(&strategy, field.NewPath("s")) {
			got += err.Field
		}
		if got != want {
			t.Errorf("%+v: rejected %q, want %q", strategy, got, want)
		}
	}
}

func TestChangeThatInterruptsWritesGetsAWarning(t *testing.T) {
	for replicas, want := range map[int32][]string{1: {warningRestartAlone}, 2: {warningRestartAll}, 3: nil} {
		old := &mysqlv1.MySQLCluster{Spec: mysqlv1.MySQLClusterSpec{Replicas: &replicas, Version: "9.7.4"}}
		updated := old.DeepCopy()
		updated.Spec.Placement.RequireSeparateNodes = true
		if got := NewWarnings(old, updated); !slices.Equal(got, want) {
			t.Errorf("%d instances: warnings = %q, want %q", replicas, got, want)
		}
		updated.Spec.UpdateStrategy.Mode = mysqlv1.UpdateManual
		if got := NewWarnings(old, updated); len(got) > 0 {
			t.Errorf("%d instances in mode Manual: warnings = %q", replicas, got)
		}
	}
}
