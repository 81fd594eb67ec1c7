// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

var (
	wayBackKept  = state{mysqlv1.ConditionWayBack, metav1.ConditionTrue, mysqlv1.ReasonWayBackKept}
	wayBackEnded = state{mysqlv1.ConditionWayBack, metav1.ConditionFalse, mysqlv1.ReasonWayBackEnded}
	returned     = state{mysqlv1.ConditionWayBack, metav1.ConditionFalse, mysqlv1.ReasonReturned}
)

// keepsWayBack waits until an upgrade is complete, and returns the cluster and the instance with the earlier version.
func keepsWayBack(t *testing.T, before *mysqlv1.MySQLCluster, earlier, later string) (now *mysqlv1.MySQLCluster, kept string) {
	t.Helper()
	now = runsVersion(t, before, later, 1)
	kept = becomes(t, now, time.Minute, wayBackKept).Status.WayBack().Instance
	if got := mustLocal(t, now.Namespace, kept, "SELECT @@version"); !strings.HasPrefix(got, earlier) {
		t.Fatalf("%s has MySQL %s, want %s", kept, got, earlier)
	}
	becomes(t, now, time.Minute, state{mysqlv1.ConditionUpToDate, metav1.ConditionTrue, ""})
	return now, kept
}

// returnTo reverts the version, and waits until the instance that has kept it accepts writes.
func returnTo(t *testing.T, c *mysqlv1.MySQLCluster, version string) {
	t.Helper()
	began, kept := time.Now(), c.Status.WayBack().Instance
	must(t, patchVersion(t, c.DeepCopy(), version))
	if now := becomes(t, c, upgradeTimeout, returned); now.Status.Primary != kept || now.Status.MySQL.Version != version {
		t.Fatalf("the primary is %s with MySQL %s, want %s with %s", now.Status.Primary, now.Status.MySQL.Version, kept, version)
	}
	t.Logf("returned to MySQL %s after %s", version, time.Since(began).Round(100*time.Millisecond))
}

func TestUpgradeIsUndone(t *testing.T) {
	needsVersions(t, "8.4.2", "9.7.4")
	c := clusterOfVersion(t, "three_instances", "8.4.2")
	a, kubectl := application(t, c), install(t, c)
	a.report(t, func(*framework.Load) {
		must(t, patchVersion(t, c.DeepCopy(), "9.7.4"))
		first := c
		c, kept := keepsWayBack(t, first, "8.4.2", "9.7.4")
		others := slices.DeleteFunc(replicas(c), func(name string) bool { return name == kept })
		servedBy(t, c, naming.ServiceRO(c.Name), others...)
		servedBy(t, c, naming.ServiceR(c.Name), append(others, c.Status.Primary)...)
		kubectl.shows(t, []string{"Way back:", "set spec.version to 8.4.2"}, "status")
		if out, err := kubectl.run(t, "promote", kept); err == nil || !strings.Contains(out+err.Error(), "revert the version") {
			t.Errorf("the promotion of %s was answered with %q and %v", kept, out, err)
		}

		// Neither a deleted pod nor an update with restarts costs the instance its series or its data.
		must(t, env.Delete(t.Context(), &corev1.Pod{Namespace: c.Namespace, Name: kept}))
		becomes(t, c, time.Minute, state{mysqlv1.ConditionWayBack, metav1.ConditionFalse, mysqlv1.ReasonWayBackInterrupted})
		becomes(t, c, upgradeTimeout, wayBackKept)
		changeSpec(t, c, withVariable("innodb_read_io_threads", "3"))
		c, _ = keepsWayBack(t, c, "8.4.2", "9.7.4")
		expectVariable(t, c, "innodb_read_io_threads", "3")
		if framework.Incarnation(c, kept) != framework.Incarnation(first, kept) {
			t.Errorf("%s was re-cloned", kept)
		}

		returnTo(t, c, "8.4.2")
		runsVersion(t, c, "8.4.2", 1)
	}, "-pause", thinkTime)
	c = converges(t, c)

	must(t, patchVersion(t, c.DeepCopy(), "9.7.4"))
	c, _ = keepsWayBack(t, c, "8.4.2", "9.7.4")
	a.within(noGap).report(t, func(*framework.Load) {
		a.write(t, "CREATE TABLE embeddings (id INT PRIMARY KEY, v VECTOR(3))")
		ended := meta.FindStatusCondition(becomes(t, c, time.Minute, wayBackEnded).Status.Conditions, string(mysqlv1.ConditionWayBack))
		if t.Log(ended.Message); !strings.Contains(ended.Message, "cannot apply") {
			t.Error("the message does not name the cause")
		}
		versionIsRefused(t, c.DeepCopy(), "8.4.2", "cannot be lowered")
		runsVersion(t, c, "9.7.4", 0)
	}, "-pause", thinkTime)
	converges(t, c)
}
