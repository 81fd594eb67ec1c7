// SPDX-License-Identifier: Apache-2.0

package clusterstate

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

func TestWindowOpens(t *testing.T) {
	window := &mysqlv1.MaintenanceWindow{Schedule: "0 3 * * *", Duration: metav1.Duration{Duration: 2 * time.Hour}, TimeZone: "Europe/Berlin"}
	start := time.Date(2026, 1, 1, 2, 0, 0, 0, time.UTC)
	for offset, want := range map[time.Duration]time.Time{
		-time.Second: start, 0: {}, 2*time.Hour - time.Second: {}, 2 * time.Hour: start.AddDate(0, 0, 1),
	} {
		if got := windowOpens(window, start.Add(offset)); !got.Equal(want) {
			t.Errorf("%s after the start, windowOpens() = %s, want %s", offset, got, want)
		}
	}
}
