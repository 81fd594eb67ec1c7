// SPDX-License-Identifier: Apache-2.0

package upgradeable

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

var now = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)

// change turns a healthy cluster into the one that a test is about.
type change func(*mysqlv1.MySQLCluster)

func newCluster(name string, changes ...change) mysqlv1.MySQLCluster {
	cluster := mysqlv1.MySQLCluster{Namespace: "shop", Name: name}
	cluster.Status.HA = &mysqlv1.HAStatus{Bootstrapped: true, Opened: true}
	set(mysqlv1.ConditionAvailable, metav1.ConditionTrue)(&cluster)
	set(mysqlv1.ConditionProgressing, metav1.ConditionFalse)(&cluster)
	for _, c := range changes {
		c(&cluster)
	}
	return cluster
}

func set(t mysqlv1.ConditionType, status metav1.ConditionStatus) change {
	return func(c *mysqlv1.MySQLCluster) {
		for i := range c.Status.Conditions {
			if c.Status.Conditions[i].Type == string(t) {
				c.Status.Conditions[i].Status = status
				return
			}
		}
		c.Status.Conditions = append(c.Status.Conditions, metav1.Condition{Type: string(t), Status: status})
	}
}

func closed(c *mysqlv1.MySQLCluster) { set(mysqlv1.ConditionAvailable, metav1.ConditionFalse)(c) }

func progressing(c *mysqlv1.MySQLCluster) { set(mysqlv1.ConditionProgressing, metav1.ConditionTrue)(c) }

func cloning(c *mysqlv1.MySQLCluster) {
	c.Status.Instances = []mysqlv1.InstanceStatus{{Name: "db-0", State: "Running"}, {Name: "db-1", State: "Cloning"}}
}

func growing(c *mysqlv1.MySQLCluster) {
	c.Status.Conditions = append(c.Status.Conditions, metav1.Condition{
		Type: string(mysqlv1.ConditionUpToDate), Status: metav1.ConditionFalse, Reason: string(mysqlv1.ReasonStorageGrowing),
	})
}

func TestBlockingOperation(t *testing.T) {
	tests := map[string]struct {
		cluster mysqlv1.MySQLCluster
		want    string // the reason; empty: nothing
	}{
		"a healthy one":                           {newCluster("db"), ""},
		"one whose primary is being replaced":     {newCluster("db", closed, progressing), reasonClientsWait},
		"a clone":                                 {newCluster("db", progressing, cloning), reasonCloning},
		"a clone for which the primary is closed": {newCluster("db", closed, progressing, cloning), reasonClientsWait},
		"one that needs user action":              {newCluster("db", closed), ""},
		"one that changes something and serves":   {newCluster("db", progressing), ""},
		"one whose availability is unknown":       {newCluster("db", set(mysqlv1.ConditionAvailable, metav1.ConditionUnknown), progressing), ""},
		"one without data":                        {newCluster("db", closed, progressing, func(c *mysqlv1.MySQLCluster) { c.Status.HA.Bootstrapped = false }), reasonInitializing},
		"one without data that needs user action": {newCluster("db", closed, func(c *mysqlv1.MySQLCluster) { c.Status.HA = nil }), ""},
		"one whose next clone begins in a moment": {newCluster("db", progressing, func(c *mysqlv1.MySQLCluster) {
			c.Status.Instances = []mysqlv1.InstanceStatus{{Name: "db-2", State: "Running"}, {Name: "db-3", State: "Empty"}}
		}), reasonCloning},
		"one whose volumes grow":                      {newCluster("db", growing), reasonGrowing},
		"one with instances to restart":               {newCluster("db", set(mysqlv1.ConditionUpToDate, metav1.ConditionFalse)), ""},
		"one that the operator has not looked at yet": {mysqlv1.MySQLCluster{}, ""},
		"one whose import cuts over": {newCluster("db", func(c *mysqlv1.MySQLCluster) {
			c.Status.Conditions = append(c.Status.Conditions, metav1.Condition{Type: "Imported", Reason: "CuttingOver"})
		}), reasonClientsWait},
		"one that is being deleted": {newCluster("db", closed, progressing, func(c *mysqlv1.MySQLCluster) {
			c.DeletionTimestamp = &metav1.Time{Time: now}
		}), ""},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			if got := blockingOperation(&test.cluster); got.Reason != test.want {
				t.Errorf("disturbs() = %+v, want the reason %q", got, test.want)
			}
		})
	}
}

// told returns a condition that has been set for the given time.
func told(c metav1.Condition, ago time.Duration) metav1.Condition {
	c.LastTransitionTime = metav1.NewTime(now.Add(-ago))
	return c
}

func TestDecide(t *testing.T) {
	const cloningShopB = "An instance of MySQLCluster shop/b is being cloned"
	idle, waits, clones := newCluster("a"), newCluster("a", closed, progressing), newCluster("b", cloning)
	free := yes(reasonIdle, "The operator may be upgraded")
	aWaits, bClones := blockingOperation(&waits), no(reasonCloning, "An instance of MySQLCluster %s/%s is being cloned", &clones)
	if bClones.Message != cloningShopB {
		t.Errorf("the message is %q, want %q", bClones.Message, cloningShopB)
	}
	tests := map[string]struct {
		is           metav1.Condition
		clusters     []mysqlv1.MySQLCluster
		want         metav1.Condition
		requeueAfter time.Duration
	}{
		"without clusters nothing is disturbed":            {want: free},
		"an operation begins":                              {told(free, time.Hour), []mysqlv1.MySQLCluster{idle, clones}, bClones, maxBlock},
		"an operation is under way when the operator does": {metav1.Condition{}, []mysqlv1.MySQLCluster{clones}, bClones, maxBlock},
		"the last operation has ended":                     {told(bClones, time.Second), []mysqlv1.MySQLCluster{idle}, free, 0},
		"one of two has ended":                             {told(bClones, time.Second), []mysqlv1.MySQLCluster{waits}, aWaits, maxBlock - time.Second},
		"another one begins, which is no news":             {told(bClones, time.Second), []mysqlv1.MySQLCluster{waits, clones}, told(bClones, time.Second), maxBlock - time.Second},
		"one begins before OLM saw that there was none":    {told(free, time.Second), []mysqlv1.MySQLCluster{clones}, told(free, time.Second), minUpgradeable - time.Second},
		"one cluster is permanently broken":                {told(bClones, maxBlock), []mysqlv1.MySQLCluster{clones}, overdue(), minUpgradeable},
		"OLM has its chance":                               {told(overdue(), time.Second), []mysqlv1.MySQLCluster{clones}, told(overdue(), time.Second), minUpgradeable - time.Second},
		"there was nothing to upgrade to":                  {told(overdue(), minUpgradeable), []mysqlv1.MySQLCluster{clones}, bClones, maxBlock},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			got, requeueAfter := decide(now, test.is, test.clusters)
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("decide() mismatch (-want +got):\n%s", diff)
			}
			if requeueAfter != test.requeueAfter {
				t.Errorf("it is looked at again after %v, want %v", requeueAfter, test.requeueAfter)
			}
		})
	}
}
