// SPDX-License-Identifier: Apache-2.0

package runrecord

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

func TestForeignRecordEndsOnlyARunThatIsOlderThanItsObject(t *testing.T) {
	created := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	for start, ends := range map[time.Duration]bool{-time.Hour: true, 0: false} {
		r := &mysqlv1.MySQLRestore{
			Name: "undo", UID: "new", CreationTimestamp: metav1.NewTime(created),
			Annotations: map[string]string{naming.AnnotationRun: `{"uid":"old","name":"undo","status":{"phase":"Completed"}}`},
		}
		r.Status.Phase, r.Status.StartTime = mysqlv1.OperationRunning, new(metav1.NewTime(created.Add(start)))
		if lacksResult(r) != ends || !Outdated(r) {
			t.Errorf("started after %s: ends is %t, and the record becomes %s", start, !ends, encode(r))
		}
	}
}
