// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/revision"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

const upgradeTimeout = 10 * time.Minute

// needsVersions skips a test unless the cluster can pull these MySQL versions.
func needsVersions(t *testing.T, versions ...string) {
	t.Helper()
	available := append(strings.Fields(os.Getenv("E2E_MYSQL_VERSIONS")), env.Version)
	for _, v := range versions {
		if !slices.Contains(available, v) {
			t.Skipf("not run: E2E_MYSQL_VERSIONS lacks MySQL %s; install micromamba and run make e2e-upgrade e2e-rollback", v)
		}
	}
}

// clusterOfVersion creates a cluster with a short soak and waits until it is Ready.
func clusterOfVersion(t *testing.T, name, version string, changes ...func(*mysqlv1.MySQLClusterSpec)) *mysqlv1.MySQLCluster {
	t.Helper()
	c := manifest(t, namespace(t), name)
	c.Spec.Version, c.Spec.UpdateStrategy.Soak = version, &metav1.Duration{Duration: 2 * time.Second}
	for _, change := range changes {
		change(&c.Spec)
	}
	must(t, env.Create(t.Context(), c))
	return ready(t, c, upgradeTimeout)
}

func patchVersion(t *testing.T, object client.Object, version string) error {
	patch := fmt.Appendf(nil, `{"spec":{"version":%q}}`, version)
	return env.Patch(t.Context(), object, client.RawPatch(types.MergePatchType, patch))
}

func versionIsRefused(t *testing.T, object client.Object, version, want string) {
	t.Helper()
	if err := patchVersion(t, object, version); err == nil || !strings.Contains(err.Error(), want) {
		t.Fatalf("the change to %s was answered with %v, want %q", version, err, want)
	}
}

// runsVersion waits until every instance is in sync and runs the version, except one that keeps the way back. It checks
// the number of primary changes.
func runsVersion(t *testing.T, before *mysqlv1.MySQLCluster, version string, switchovers int64) *mysqlv1.MySQLCluster {
	t.Helper()
	var now *mysqlv1.MySQLCluster
	eventually(t, upgradeTimeout, func() error {
		now = read(t, before)
		r := now.Status.Rollout
		if now.Status.ObservedGeneration != now.Generation || r == nil || r.WaitingFor != "" || r.Revision != revision.Of(now).Name ||
			len(r.PendingInstances) > 0 ||
			slices.ContainsFunc(now.Status.Instances, func(i mysqlv1.InstanceStatus) bool {
				return i.Version != version && i.Name != now.Status.WayBack().Instance
			}) {
			if r != nil && r.FailedRevision != "" && now.Spec.Version == version && now.Status.ObservedGeneration == now.Generation {
				t.Fatalf("the update failed: %s", r.Failure)
			}
			return fmt.Errorf("the update is at %+v with %+v", r, now.Status.Instances)
		}
		return framework.Healthy(now)
	})
	// A switchover raises the epoch by one, and a failover by two.
	if got := now.Status.HA.Epoch - before.Status.HA.Epoch; got != switchovers || now.Status.MySQL.Version != version {
		t.Errorf("the epoch rose by %d and the data is of %s, want %d and %s: %+v",
			got, now.Status.MySQL.Version, switchovers, version, now.Status.Decisions)
	}
	return now
}

// updateStops waits for UpToDate=False with a reason and a part of its message.
func updateStops(t *testing.T, c *mysqlv1.MySQLCluster, reason mysqlv1.Reason, want string) {
	t.Helper()
	now := becomes(t, c, upgradeTimeout, state{mysqlv1.ConditionUpToDate, metav1.ConditionFalse, reason})
	got := meta.FindStatusCondition(now.Status.Conditions, string(mysqlv1.ConditionUpToDate)).Message
	t.Logf("%s: %s", reason, got)
	if !strings.Contains(got, want) {
		t.Errorf("the message lacks %q", want)
	}
}

// isBackedUpAround waits for a backup from just before the last upgrade and for one from after it.
func isBackedUpAround(t *testing.T, c *mysqlv1.MySQLCluster, begun time.Time) {
	t.Helper()
	eventually(t, backupTimeout, func() error {
		var list mysqlv1.MySQLBackupList
		must(t, env.List(t.Context(), &list, client.InNamespace(c.Namespace)))
		var before, after bool
		for _, b := range spec.BackupsOf(&list, c.Name).InPhase(mysqlv1.OperationCompleted) {
			old := spec.PredatesUpgrade(c, b)
			before, after = before || old && !b.CreationTimestamp.Time.Before(begun.Truncate(time.Second)), after || !old
		}
		if !before || !after {
			return fmt.Errorf("backup before: %t, after: %t, of %+v", before, after, list.Items)
		}
		return nil
	})
}

func podUIDs(t *testing.T, c *mysqlv1.MySQLCluster) []types.UID {
	t.Helper()
	var uids []types.UID
	for _, i := range c.Status.Instances {
		pod := &corev1.Pod{}
		must(t, env.Get(t.Context(), client.ObjectKey{Namespace: c.Namespace, Name: i.Name}, pod))
		uids = append(uids, pod.UID)
	}
	return uids
}

// A v1alpha1 manifest for MySQL 8.0 applies unchanged, and is upgraded through v1alpha1.
func TestUpgradeFrom80To97(t *testing.T) {
	needsVersions(t, "8.0.32", "8.4.2", "9.7.4")
	text, err := os.ReadFile("testdata/flat_8_0.yaml")
	must(t, err)
	flat := &unstructured.Unstructured{}
	must(t, yaml.Unmarshal(text, &flat.Object))
	flat.SetNamespace(namespace(t))
	must(t, env.Create(t.Context(), flat))
	c := &mysqlv1.MySQLCluster{Namespace: flat.GetNamespace(), Name: flat.GetName()}
	becomes(t, c, backupTimeout, state{mysqlv1.ConditionBackedUp, metav1.ConditionTrue, ""})
	becomes(t, c, backupTimeout, state{mysqlv1.ConditionBinlogsArchived, metav1.ConditionTrue, ""})
	c = ready(t, c, upgradeTimeout)
	must(t, env.LetCreateUsers(t.Context(), c))
	a := application(t, c)
	// A view that is already broken must not hold an upgrade.
	a.write(t, "CREATE TABLE gone (id INT PRIMARY KEY); CREATE VIEW stale AS SELECT id FROM gone; DROP TABLE gone")
	a.underLoad(t, func() {
		versionIsRefused(t, flat, "9.7.4", "one step at a time")
		before := podUIDs(t, c)
		mustLocal(t, c.Namespace, c.Status.HA.Primary, "CREATE USER legacy IDENTIFIED WITH mysql_native_password BY 'x'")
		must(t, patchVersion(t, flat, "8.4.2"))
		updateStops(t, c, mysqlv1.ReasonPreflightFailed, "'legacy'@'%'")
		if !slices.Equal(before, podUIDs(t, ready(t, c, time.Minute))) {
			t.Error("a pod was restarted although the preflight failed")
		}
		begun := time.Now()
		mustLocal(t, c.Namespace, c.Status.HA.Primary, "ALTER USER legacy IDENTIFIED WITH caching_sha2_password BY 'x'")
		c = runsVersion(t, c, "8.4.2", 1)
		isBackedUpAround(t, c, begun)
		becomes(t, c, time.Minute, wayBackKept)

		begun = time.Now()
		must(t, patchVersion(t, flat, "9.7.4"))
		c = runsVersion(t, c, "9.7.4", 1)
		isBackedUpAround(t, c, begun)
		versionIsRefused(t, flat, "8.0.32", "one step at a time")
	})
	equalSets(t, c)
	becomes(t, c, backupTimeout, state{mysqlv1.ConditionBinlogsArchived, metav1.ConditionTrue, ""})
}

func TestUpgradeOfAPatchAndBack(t *testing.T) {
	needsVersions(t, "8.4.0", "8.4.2")
	c := clusterOfVersion(t, "three_instances", "8.4.0")
	application(t, c).underLoad(t, func() {
		for _, version := range []string{"8.4.2", "8.4.0"} {
			before := c
			must(t, patchVersion(t, c.DeepCopy(), version))
			c = runsVersion(t, before, version, 1)
			for _, i := range c.Status.Instances {
				if framework.Incarnation(c, i.Name) != framework.Incarnation(before, i.Name) {
					t.Errorf("%s was re-cloned for %s", i.Name, version)
				}
			}
		}
	})
	equalSets(t, c)
}

// isRolledBack waits until all instances run the version again with the same primary, and counts the re-cloned ones.
func isRolledBack(t *testing.T, before *mysqlv1.MySQLCluster, version string, recloned int) *mysqlv1.MySQLCluster {
	t.Helper()
	now := runsVersion(t, before, version, 0)
	same := func(m mysqlv1.MemberStatus) bool { return m.Incarnation == framework.Incarnation(before, m.Name) }
	if got := slices.DeleteFunc(slices.Clone(now.Status.HA.InSync), same); len(got) != recloned {
		t.Errorf("re-cloned: %v, want %d replicas", got, recloned)
	}
	return now
}

// MySQL 8.4 refuses to upgrade a table with a floating-point AUTO_INCREMENT column, which the preflight does not look
// for.
func TestUpgradeIsRolledBackAndRetried(t *testing.T) {
	needsVersions(t, "8.0.32", "8.4.2")
	t.Parallel()
	c := clusterOfVersion(t, "three_instances", "8.0.32")
	a := application(t, c)
	a.write(t, "CREATE TABLE floating (id DOUBLE AUTO_INCREMENT PRIMARY KEY)")
	mustLocal(t, c.Namespace, c.Status.HA.Primary, "CREATE USER legacy IDENTIFIED WITH mysql_native_password BY 'x'")
	a.underLoad(t, func() {
		must(t, patchVersion(t, c.DeepCopy(), "8.4.2"))
		updateStops(t, c, mysqlv1.ReasonPreflightFailed, "'legacy'@'%'")
		mustLocal(t, c.Namespace, c.Status.HA.Primary, "DROP USER legacy")
		updateStops(t, c, mysqlv1.ReasonRolledBack, "Table:floating")
		c = isRolledBack(t, c, "8.0.32", 1)

		must(t, patchVersion(t, c.DeepCopy(), "8.0.32"))
		becomes(t, c, time.Minute, state{mysqlv1.ConditionUpToDate, metav1.ConditionTrue, ""})
		dropped := a.write(t, "DROP TABLE floating; SELECT @@global.gtid_executed")
		for _, i := range c.Status.Instances { // a replica is upgraded with the tables that it has applied
			mustLocal(t, c.Namespace, i.Name, "DO WAIT_FOR_EXECUTED_GTID_SET('"+dropped+"', 240)")
		}
		must(t, patchVersion(t, c.DeepCopy(), "8.4.2"))
		c = runsVersion(t, c, "8.4.2", 1)
	})
	equalSets(t, c)
}

// upgradeReplicas upgrades all instances except the primary.
func upgradeReplicas(t *testing.T, c *mysqlv1.MySQLCluster, version string) {
	t.Helper()
	mergePatch(t, c.DeepCopy(), fmt.Sprintf(`{"spec":{"version":%q,"updateStrategy":{"primary":"Supervised"}}}`, version))
	eventually(t, upgradeTimeout, func() error {
		if r := read(t, c).Status.Rollout; r.WaitingFor != mysqlv1.WaitingForPromotion {
			return errors.New("the replicas are not upgraded yet: " + r.Message)
		}
		return nil
	})
}

// acceptFindings runs the command in the status, which must show a finding.
func acceptFindings(t *testing.T, c *mysqlv1.MySQLCluster, want string) {
	t.Helper()
	updateStops(t, c, mysqlv1.ReasonPreflightFailed, "kubectl annotate")
	shown, _ := install(t, c).run(t, "status") // it fails for a cluster that needs its user
	_, id, _ := strings.Cut(read(t, c).Status.Rollout.Message, naming.AnnotationAccept+"=")
	if !strings.Contains(shown, want) || !strings.Contains(shown, id) {
		t.Errorf("the status lacks %q or %q:\n%s", want, id, shown)
	}
	mergePatch(t, c.DeepCopy(), fmt.Sprintf(`{"metadata":{"annotations":{%q:%q}}}`, naming.AnnotationAccept, id))
}

// The preflight does not see what clients run after it. MySQL 8.4 cannot apply this statement, so both replicas stop.
func TestUpgradeIsRolledBackIfReplicasCannotApply(t *testing.T) {
	needsVersions(t, "8.0.32", "8.4.2")
	c := clusterOfVersion(t, "three_instances", "8.0.32", func(spec *mysqlv1.MySQLClusterSpec) {
		spec.Resources.Limits[corev1.ResourceMemory] = *resourceQuantity(t, "1Gi") // the replicas exhaust 640Mi here
	})
	application(t, c).report(t, func(*framework.Load) {
		upgradeReplicas(t, c, "8.4.2")
		mustLocal(t, c.Namespace, c.Status.HA.Primary, "CREATE USER legacy IDENTIFIED WITH mysql_native_password BY 'x'")
		updateStops(t, c, mysqlv1.ReasonRolledBack, "cannot replicate with MySQL 8.4.2")
		c = isRolledBack(t, c, "8.0.32", 2)
	}, "-pause", thinkTime)
	equalSets(t, c)
}

// MySQL cannot undo this patch upgrade in place, and the first replica to be rolled back cannot clone from the other.
func TestUpgradeOfBothReplicasIsReverted(t *testing.T) {
	needsVersions(t, "8.0.32", "8.0.33")
	c := clusterOfVersion(t, "three_instances", "8.0.32")
	application(t, c).underLoad(t, func() {
		upgradeReplicas(t, c, "8.0.33")
		must(t, patchVersion(t, c.DeepCopy(), "8.0.32"))
		c = isRolledBack(t, c, "8.0.32", 2)
	})
	equalSets(t, c)
}

func TestUpgradeOfASingleInstanceRequiresABackup(t *testing.T) {
	needsVersions(t, "8.4.2", "9.7.4")
	t.Parallel()
	c := clusterOfVersion(t, "one_instance", "8.4.2")
	a := application(t, c)
	a.write(t, "CREATE TABLE t (id INT PRIMARY KEY); INSERT INTO t VALUES (1), (2)")
	begun := time.Now()
	must(t, patchVersion(t, c.DeepCopy(), "9.7.4"))
	updateStops(t, c, mysqlv1.ReasonPreflightFailed, "requires a backup")
	must(t, env.Patch(t.Context(), c.DeepCopy(), client.RawPatch(types.MergePatchType, []byte(`{"spec":{"backup":{}}}`))))
	c = runsVersion(t, c, "9.7.4", 0)
	isBackedUpAround(t, c, begun)
	a.expect(t, listRows, "1,2")
}
