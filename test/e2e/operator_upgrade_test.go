// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task/backuppod"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

// operatorImages are the images of the previous release and of the operator under test.
type operatorImages struct{ previous, current string }

// The previous release begins an operation, and this one finishes it. The previous release runs with the current CRDs
// and RBAC rules, as it does while an installer replaces it.
func TestUpgradeOfTheOperatorDuringAnOperation(t *testing.T) {
	images := operatorImages{previous: os.Getenv("E2E_PREVIOUS_IMAGE")}
	if images.previous == "" {
		t.Skip("not run: E2E_PREVIOUS_IMAGE does not name the image of the previous release; run make e2e-upgrade")
	}
	d, err := operator(t.Context())
	must(t, err)
	images.current = d.Spec.Template.Spec.Containers[0].Image
	t.Run("clusters that have opted in restart", images.restartsOptedInClusters)
	t.Run("running pods get the corrected defaults", images.correctsRunningPods)
	t.Run("HAProxy is replaced after the instances", images.replacesHAProxy)
	t.Run("binlog archiving", images.duringArchiving)
	t.Run("a rolling update", images.duringARollingUpdate)
	t.Run("a restore into a new cluster", images.duringARecovery)
	for _, step := range []mysqlv1.RestoreStep{mysqlv1.RestorePreparing, mysqlv1.RestoreStopping, mysqlv1.RestoreLoading} {
		t.Run("a restore in the step "+string(step), func(t *testing.T) { images.duringARestore(t, step) })
	}
}

// A canary that crashes returns to the previous instance manager, which must start on what the new one has written.
// The second cluster has the default, and keeps its pod.
func (images operatorImages) restartsOptedInClusters(t *testing.T) {
	images.installPrevious(t)
	other := create(t, namespace(t), "one_instance")
	c := rolloutCluster(t, "two_instances", 15*time.Second)
	primary := ready(t, other, upgradeTimeout).Status.HA.Primary
	before, err := processIdentityOf(t.Context(), other, primary)
	must(t, err)
	optIn := func(mode mysqlv1.UpdateMode) {
		changeSpec(t, c, func(s *mysqlv1.MySQLClusterSpec) { s.UpdateStrategy.OperatorUpgrade = mode })
	}
	optIn(mysqlv1.UpdateAutomatic)
	must(t, runOperator(t.Context(), images.current, 1))
	signal(t, c, awaitPhase(t, c, mysqlv1.RolloutSoaking).Instance, "KILL")
	becomes(t, c, upgradeTimeout, state{mysqlv1.ConditionUpToDate, metav1.ConditionFalse, mysqlv1.ReasonRolledBack})
	awaitPhase(t, c, mysqlv1.RolloutComplete)
	expectManager(t, c, images.previous)

	optIn(mysqlv1.UpdateManual)
	becomes(t, c, time.Minute, state{mysqlv1.ConditionUpToDate, metav1.ConditionFalse, mysqlv1.ReasonRestartPending})
	expectOneRestartEach(t, c, followRollout(t, c, mysqlv1.ReasonAllUpToDate, func() { optIn(mysqlv1.UpdateAutomatic) }))
	expectManager(t, c, images.current)
	becomes(t, other, time.Minute, state{mysqlv1.ConditionUpToDate, metav1.ConditionFalse, mysqlv1.ReasonRestartPending})
	if after, err := processIdentityOf(t.Context(), other, primary); err != nil || after != before {
		t.Errorf("the cluster that has not opted in was restarted: it ran %s and runs %s (%v)", before, after, err)
	}
}

// The corrections also outlast an update that needs no restart.
func (images operatorImages) correctsRunningPods(t *testing.T) {
	images.installPrevious(t)
	c := rolloutCluster(t, "two_instances", time.Second)
	primary := read(t, c).Status.HA.Primary
	before, err := processIdentityOf(t.Context(), c, primary)
	must(t, err)
	expectVariable(t, c, "temptable_max_mmap", "0")
	awaitVariables := func(want string) {
		eventually(t, upgradeTimeout, func() error {
			for i := range int(*c.Spec.Replicas) {
				name := naming.Instance(c.Name, i)
				if got := mustLocal(t, c.Namespace, name, "SELECT CONCAT(@@temptable_max_mmap >> 20, ' ', @@GLOBAL.wait_timeout)"); got != want {
					return fmt.Errorf("%s has %s, want %s", name, got, want)
				}
			}
			return nil
		})
	}

	must(t, runOperator(t.Context(), images.current, 1))
	awaitVariables("2048 28800")
	changeSpec(t, c, withVariable("wait_timeout", "7000"))
	awaitVariables("2048 7000")
	expectManager(t, c, images.previous)
	if after, err := processIdentityOf(t.Context(), c, primary); err != nil || after != before {
		t.Errorf("the primary was restarted: it ran %s and runs %s (%v)", before, after, err)
	}
}

func awaitPhase(t *testing.T, c *mysqlv1.MySQLCluster, phase mysqlv1.RolloutPhase) (rollout *mysqlv1.RolloutStatus) {
	t.Helper()
	eventually(t, 5*time.Minute, func() error {
		if rollout = read(t, c).Status.Rollout; rollout.Phase != phase {
			return fmt.Errorf("the update is at %+v, want the phase %s", rollout, phase)
		}
		return nil
	})
	return rollout
}

// expectManager checks that a cluster is healthy with the instance manager of an operator image.
func expectManager(t *testing.T, c *mysqlv1.MySQLCluster, image string) {
	t.Helper()
	list, err := pods(t.Context(), ready(t, c, upgradeTimeout))
	must(t, err)
	for name, pod := range list {
		if got := clusterstate.ManagerImage(&pod.Spec); got != image {
			t.Errorf("%s has the instance manager of %s, want %s", name, got, image)
		}
	}
}

func (images operatorImages) duringARollingUpdate(t *testing.T) {
	images.installPrevious(t)
	c := rolloutCluster(t, "three_instances", 5*time.Second)
	verifyLoad(t, application(t, c).load(t, "-pause", thinkTime), func(*framework.Load) {
		changeSpec(t, c, withVariable("back_log", "77"))
		images.upgradeWhile(t, c, func(s mysqlv1.MySQLClusterStatus) bool { return s.Rollout.Phase == mysqlv1.RolloutUpdating })
		eventually(t, upgradeTimeout, func() error {
			now := read(t, c)
			if now.Status.Rollout.Phase != mysqlv1.RolloutComplete {
				return fmt.Errorf("the update has not ended: %+v", now.Status.Rollout)
			}
			return framework.Healthy(now)
		})
	})
	expectVariable(t, c, "back_log", "77")
	equalSets(t, read(t, c))
}

func (images operatorImages) duringARestore(t *testing.T, step mysqlv1.RestoreStep) {
	images.installPrevious(t)
	c := manifest(t, namespace(t), "two_instances")
	c.Spec.Backup = &mysqlv1.BackupSpec{VolumeSize: resourceQuantity(t, "2Gi")}
	backedUp(t, c)
	a := application(t, c)
	a.write(t, "CREATE TABLE t (id INT PRIMARY KEY); INSERT INTO t VALUES (1)")
	moment := serverTime(t, a)
	a.write(t, "INSERT INTO t VALUES (2)")

	restore := beginRestore(t, c, &mysqlv1.RecoveryTarget{Time: moment})
	images.upgradeWhile(t, c, func(s mysqlv1.MySQLClusterStatus) bool {
		return s.Restore != nil && s.Restore.Step == step && s.Restore.Message != "starting the restore Job"
	})
	finishes(t, restore, mysqlv1.OperationCompleted, "")
	a.isServed(t)
	a.expect(t, "SELECT GROUP_CONCAT(id) FROM t", "1")
	equalSets(t, ready(t, c, backupTimeout))
	becomes(t, c, backupTimeout, state{mysqlv1.ConditionBackedUp, metav1.ConditionTrue, ""})
}

func (images operatorImages) duringARecovery(t *testing.T) {
	images.installPrevious(t)
	c, from := sourceWithRows(t)
	restored := beginRecovery(t, c.Namespace, "restored", from)
	images.upgradeWhile(t, restored, func(s mysqlv1.MySQLClusterStatus) bool {
		return s.Restore != nil && s.Restore.Step == mysqlv1.RestorePreparing && s.Restore.Message != "starting the restore Job"
	})
	application(t, ready(t, restored, backupTimeout)).expect(t, listRows, "1,2")
}

// The previous release takes the only backup. Every point from it onwards stays restorable under this release.
func (images operatorImages) duringArchiving(t *testing.T) {
	images.installPrevious(t)
	c := manifest(t, namespace(t), "one_instance")
	c.Spec.Backup = &mysqlv1.BackupSpec{VolumeSize: resourceQuantity(t, "2Gi")}
	backedUp(t, c)
	rangeUntil := func(end time.Time) (from time.Time) {
		eventually(t, backupTimeout, func() error {
			status := read(t, c).Status.Backup
			if status == nil || status.RecoverableFrom == nil || status.RecoverableTo == nil || status.RecoverableTo.Time.Before(end) {
				return fmt.Errorf("the recoverable range does not reach %s: %+v", end, status)
			}
			from = status.RecoverableFrom.Time
			return nil
		})
		return from
	}
	from, a := rangeUntil(time.Time{}), application(t, c)
	digests := map[string]string{}
	mark := func(load *framework.Load) {
		must(t, load.Flows(t.Context()))
		digest, moment := ledgerAtAMoment(t, a)
		digests[moment] = digest
	}
	verifyLoad(t, a.load(t, "-pause", thinkTime), func(load *framework.Load) {
		mark(load)
		must(t, runOperator(t.Context(), images.current, 1))
		eventually(t, backupTimeout, func() error { return archiverRuns(t.Context(), c, images.current) })
		mark(load)
		if got := rangeUntil(time.Now()); !got.Equal(from) {
			t.Errorf("the recoverable range begins at %s after the upgrade, and at %s before", got, from)
		}
	})
	backups := &mysqlv1.MySQLBackupList{}
	must(t, env.List(t.Context(), backups, client.InNamespace(c.Namespace)))
	if len(backups.Items) != 1 {
		t.Errorf("there are %d backups; want only that of the previous release", len(backups.Items))
	}
	for i, moment := range slices.Sorted(maps.Keys(digests)) {
		recovered(t, c.Namespace, fmt.Sprint("point-", i), mysqlv1.RecoverySpec{
			StoragePath: spec.DefaultPath(c.Name), SourceCluster: c.Name, Target: &mysqlv1.RecoveryTarget{Time: moment},
		}).expect(t, digestLedger, digests[moment])
	}
}

// archiverRuns returns an error unless the only archiver of a cluster is ready and has the manager of an image.
func archiverRuns(ctx context.Context, c *mysqlv1.MySQLCluster, image string) error {
	list := &corev1.PodList{}
	if err := env.List(ctx, list, client.InNamespace(c.Namespace), client.MatchingLabels(backuppod.ArchiverSelector(c.Name))); err != nil {
		return err
	}
	if len(list.Items) != 1 || !isReady(&list.Items[0]) || !slices.ContainsFunc(
		slices.Concat(list.Items[0].Spec.InitContainers, list.Items[0].Spec.Containers),
		func(c corev1.Container) bool { return c.Image == image },
	) {
		return errors.New("the archiver is being replaced")
	}
	return nil
}

// installPrevious runs the previous release. The operator under test runs again when the test ends.
func (images operatorImages) installPrevious(t *testing.T) {
	t.Helper()
	t.Cleanup(func() { must(t, runOperator(context.WithoutCancel(t.Context()), images.current, 1)) })
	must(t, runOperator(t.Context(), images.previous, 1))
}

// upgradeWhile stops the previous release when the cluster is in a state, and starts the operator under test.
func (images operatorImages) upgradeWhile(t *testing.T, c *mysqlv1.MySQLCluster, inState func(mysqlv1.MySQLClusterStatus) bool) {
	t.Helper()
	eventually(t, backupTimeout, func() error {
		if status := read(t, c).Status; !inState(status) {
			return fmt.Errorf("the update is %+v, and the restore %+v", status.Rollout, status.Restore)
		}
		return nil
	})
	must(t, runOperator(t.Context(), images.previous, 0))
	status := read(t, c).Status
	if !inState(status) {
		t.Fatalf("the previous release went on before it was stopped: the update is %+v, and the restore %+v", status.Rollout, status.Restore)
	}
	must(t, runOperator(t.Context(), images.current, 1))
}

// runOperator changes the operator's Deployment, and waits until only the requested pods exist and are ready.
func runOperator(ctx context.Context, image string, replicas int32) error {
	before, err := operator(ctx)
	if err != nil {
		return err
	}
	d := before.DeepCopy()
	d.Spec.Template.Spec.Containers[0].Image, d.Spec.Replicas = image, &replicas
	if err := env.Patch(ctx, d, client.StrategicMergeFrom(before)); err != nil {
		return err
	}
	return framework.Poll(ctx, 3*time.Minute, func() error {
		list := &corev1.PodList{}
		if err := env.List(ctx, list, client.InNamespace(d.Namespace), client.MatchingLabels(d.Spec.Selector.MatchLabels)); err != nil {
			return err
		}
		if len(list.Items) != int(replicas) || slices.ContainsFunc(list.Items, func(p corev1.Pod) bool {
			return !isReady(&p) || p.Spec.Containers[0].Image != image
		}) {
			return errors.New("the operator's pods are being replaced")
		}
		return nil
	})
}
