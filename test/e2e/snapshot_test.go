// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

// snapshottable returns a cluster whose volumes support snapshots, and their VolumeSnapshotClass.
func snapshottable(t *testing.T, ns, name string) (*mysqlv1.MySQLCluster, string) {
	t.Helper()
	class := os.Getenv("E2E_SNAPSHOT_CLASS")
	if class == "" {
		t.Fatal("set E2E_SNAPSHOT_CLASS to a VolumeSnapshotClass for E2E_STORAGE_CLASS, or run make e2e-snapshots")
	}
	c := manifest(t, ns, name)
	if storage := os.Getenv("E2E_STORAGE_CLASS"); storage != "" {
		c.Spec.Storage.StorageClassName = &storage
	}
	return c, class
}

func beginSnapshot(t *testing.T, c *mysqlv1.MySQLCluster, class string) *mysqlv1.MySQLBackup {
	t.Helper()
	b := &mysqlv1.MySQLBackup{Namespace: c.Namespace, GenerateName: "snapshot-"}
	b.Spec = mysqlv1.MySQLBackupSpec{
		MySQLClusterRef: mysqlv1.ClusterReference{Name: c.Name}, Method: mysqlv1.BackupVolumeSnapshot, VolumeSnapshotClassName: class,
		DeletionPolicy: mysqlv1.BackupDelete,
	}
	must(t, env.Create(t.Context(), b))
	return b
}

func snapshotOf(b *mysqlv1.MySQLBackup) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "snapshot.storage.k8s.io/v1", "kind": "VolumeSnapshot",
		"metadata": map[string]any{"namespace": b.Namespace, "name": b.Status.VolumeSnapshot},
	}}
}

func TestSnapshotRestoresToALaterGTIDAndFailsOver(t *testing.T) {
	const mark = "aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa:1"
	ns := namespaceWithS3(t, startS3(t))
	c, class := snapshottable(t, ns, "three_instances")
	restored := c.DeepCopy()
	c.Spec.Bootstrap = &mysqlv1.BootstrapSpec{InitDB: &mysqlv1.InitDBSpec{Database: "shop", Owner: "clerk"}}
	// The cluster has no backups but snapshots, so nothing else can be the base of the restore.
	c.Spec.Backup = &mysqlv1.BackupSpec{StoragePath: storagePath, Method: mysqlv1.BackupVolumeSnapshot, VolumeSnapshotClassName: class}
	primary := backedUp(t, c).Status.HA.Primary
	a := application(t, c)
	a.write(t, "CREATE TABLE t (id INT PRIMARY KEY)")

	earlier := beginSnapshot(t, c, class)
	finishes(t, earlier, mysqlv1.OperationCompleted, "is VolumeSnapshot")
	var backup *mysqlv1.MySQLBackup
	var digest string
	verifyLoad(t, a.load(t, "-pause", thinkTime), func(load *framework.Load) {
		backup = beginSnapshot(t, c, class)
		finishes(t, backup, mysqlv1.OperationCompleted, "is VolumeSnapshot")
		must(t, load.Flows(t.Context()))
		digest = mustLocal(t, ns, primary, "USE shop; LOCK TABLES ledger READ, t WRITE; SET gtid_next = '"+mark+
			"'; INSERT INTO t VALUES (0); SET gtid_next = AUTOMATIC; "+digestLedger)
		must(t, load.Flows(t.Context()))
	})

	restored.Name, restored.Spec.Bootstrap = "restored", &mysqlv1.BootstrapSpec{Recovery: &mysqlv1.RecoverySpec{
		BackupRef: &mysqlv1.ObjectReference{Name: backup.Name}, Target: &mysqlv1.RecoveryTarget{GTID: mark},
	}}
	must(t, env.Create(t.Context(), restored))
	now := ready(t, restored, 2*backupTimeout)
	if point := now.Status.Restore.Point; point.Warning != "" || !strings.Contains(point.GTIDSet, mark) {
		t.Errorf("restored %+v; want %s without a warning", point, mark)
	}
	var failedJobs corev1.EventList
	must(t, env.List(t.Context(), &failedJobs, client.InNamespace(ns), client.MatchingFields{"reason": "BackoffLimitExceeded"}))
	for _, event := range failedJobs.Items {
		t.Errorf("Job %s has failed", event.InvolvedObject.Name)
	}
	b := application(t, restored)
	b.expect(t, digestLedger, digest)
	b.write(t, "INSERT INTO t VALUES (1)")

	must(t, env.Destroy(t.Context(), ns, now.Status.HA.Primary))
	another(t, now)
	b.expect(t, "INSERT INTO t VALUES (2); "+listRows, "0,1,2")
	b.expect(t, digestLedger, digest)
	equalSets(t, ready(t, restored, backupTimeout))

	// The other backup is still pinned by the restore.
	must(t, env.Delete(t.Context(), earlier))
	eventually(t, backupTimeout, func() error {
		snapshot := snapshotOf(earlier)
		if err := env.Get(t.Context(), client.ObjectKeyFromObject(snapshot), snapshot); err != nil {
			return client.IgnoreNotFound(err)
		}
		return errors.New("the VolumeSnapshot of the deleted backup still exists")
	})
}

// serveSnapshotClasses adds or removes the API of VolumeSnapshotClasses without deleting any object.
func serveSnapshotClasses(ctx context.Context, served bool) error { //nolint:revive // the value of a field
	crd := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition"}}
	crd.SetName("volumesnapshotclasses.snapshot.storage.k8s.io")
	patch := fmt.Appendf(nil, `[{"op":"test","path":"/spec/versions/0/name","value":"v1"},
		{"op":"replace","path":"/spec/versions/0/served","value":%t}]`, served)
	if err := env.Patch(ctx, crd, client.RawPatch(types.JSONPatchType, patch)); err != nil {
		return err
	}
	return framework.Poll(ctx, time.Minute, func() error {
		list := &unstructured.UnstructuredList{Object: map[string]any{"apiVersion": "snapshot.storage.k8s.io/v1", "kind": "VolumeSnapshotClassList"}}
		if err := env.List(ctx, list); (err == nil) != served {
			return errors.Join(errors.New("the API server has not followed the CRD"), err)
		}
		return nil
	})
}

func TestSnapshotWithoutClassAPIOrObject(t *testing.T) {
	c, class := snapshottable(t, namespace(t), "one_instance")
	c.Spec.Backup = &mysqlv1.BackupSpec{}
	backedUp(t, c)
	a := application(t, c)

	refused := func(t *testing.T, class, message string) {
		t.Helper()
		b := beginSnapshot(t, c, class)
		finishes(t, b, mysqlv1.OperationFailed, message)
		var jobs batchv1.JobList
		must(t, env.List(t.Context(), &jobs, client.InNamespace(c.Namespace)))
		for i := range jobs.Items {
			if metav1.IsControlledBy(&jobs.Items[i], b) {
				t.Errorf("Job %s was started", jobs.Items[i].Name)
			}
		}
	}
	t.Run("a missing class is named", func(t *testing.T) {
		refused(t, "no-such-class", "VolumeSnapshotClass no-such-class does not exist")
	})
	t.Run("a missing API is named", func(t *testing.T) {
		if os.Getenv("E2E_STOP_API") == "" {
			t.Skip("only the development cluster's API may be changed")
		}
		t.Cleanup(func() { must(t, serveSnapshotClasses(context.WithoutCancel(t.Context()), true)) })
		must(t, serveSnapshotClasses(t.Context(), false))
		refused(t, class, "does not have the API snapshot.storage.k8s.io/v1")
	})
	t.Run("a deleted snapshot is reported, and a restore uses another backup", func(t *testing.T) {
		a.write(t, "CREATE TABLE t (id INT PRIMARY KEY); INSERT INTO t VALUES (1)")
		b := beginSnapshot(t, c, class)
		finishes(t, b, mysqlv1.OperationCompleted, "is VolumeSnapshot")
		must(t, env.Delete(t.Context(), snapshotOf(b)))
		restore := beginRestore(t, c, nil)
		finishes(t, restore, mysqlv1.OperationCompleted, "VolumeSnapshot "+b.Status.VolumeSnapshot)
		a.expect(t, listRows, "1")
		eventually(t, backupTimeout, func() error {
			if err := env.Get(t.Context(), client.ObjectKeyFromObject(b), b); err != nil || spec.LacksSnapshot(b) {
				return err
			}
			return fmt.Errorf("the backup has the conditions %v", b.Status.Conditions)
		})
	})
}
