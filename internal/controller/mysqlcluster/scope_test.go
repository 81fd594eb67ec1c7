// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// A label change makes every node's network policy agent rewrite its rules, which delays reconnecting clients.
func TestLabelsAreDeferredAfterFailover(t *testing.T) {
	t.Parallel()
	now := time.Unix(1e9, 0)
	for name, tc := range map[string]struct {
		label    string
		storedAt time.Time
		want     bool
	}{
		"it was just opened":                   {label: naming.RoleReplica, storedAt: now.Add(-fastPathWindow / 2), want: true},
		"it has been the primary for long":     {label: naming.RolePrimary, storedAt: now.Add(-fastPathWindow / 2)},
		"the rest cannot wait longer":          {label: naming.RoleReplica, storedAt: now.Add(-fastPathWindow)},
		"another operator stored, or long ago": {label: naming.RoleReplica},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ha := &mysqlv1.HAStatus{Bootstrapped: true, Opened: true, Primary: "c-1", InSync: []mysqlv1.MemberStatus{{Name: "c-1"}, {Name: "c-2"}}}
			s := &scope{now: now, storedAt: tc.storedAt, cluster: withHA(&mysqlv1.MySQLCluster{}, ha)}
			s.pods = map[string]*corev1.Pod{"c-1": {ObjectMeta: metav1.ObjectMeta{Labels: map[string]string{naming.LabelRole: tc.label}}}}
			if got := s.onFastPath(); got != tc.want {
				t.Errorf("onFastPath() = %t, want %t", got, tc.want)
			}
		})
	}
}
