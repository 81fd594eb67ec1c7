// SPDX-License-Identifier: Apache-2.0

package upgradeable

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

func manager(release string, rollout *mysqlv1.RolloutStatus) change {
	return func(c *mysqlv1.MySQLCluster) {
		c.Status.Rollout = rollout
		c.Status.Instances = []mysqlv1.InstanceStatus{{Name: "db-0", Version: "9.7.4", ManagerVersion: release}}
	}
}

func TestVersionSkewBlocksWithoutATimeLimit(t *testing.T) {
	stored := &mysqlv1.RolloutStatus{}
	for name, test := range map[string]struct {
		change change
		blocks bool
	}{
		"this release":         {manager(version.Releases()[0].Version, stored), false},
		"a development build":  {manager("dev", stored), false},
		"a new pod":            {manager("", stored), false},
		"the previous release": {manager("0.5.0", stored), true},
	} {
		is := metav1.Condition{Status: metav1.ConditionFalse, Reason: reasonVersionSkew, LastTransitionTime: metav1.NewTime(now.Add(-2 * maxBlock))}
		got, _ := decide(now, is, []mysqlv1.MySQLCluster{newCluster("other"), newCluster("db", test.change)})
		if blocks := got.Status == metav1.ConditionFalse && got.Reason == reasonVersionSkew; blocks != test.blocks || isOverdue(now, is) {
			t.Errorf("%s: decide() = %+v, want blocked = %t", name, got, test.blocks)
		}
	}
}

func TestRollingUpdateBlocksWhileAnInstanceIsUpdated(t *testing.T) {
	for want, status := range map[string]*mysqlv1.RolloutStatus{
		reasonRollingOut: {Instance: "db-0"},
		"":               {Instance: "db-0", Stalled: true},
	} {
		if got := blockingOperation(new(newCluster("db", manager("dev", status)))); got.Reason != want {
			t.Errorf("%+v: reason = %q, want %q", status, got.Reason, want)
		}
	}
}
