// SPDX-License-Identifier: Apache-2.0

package backup_test

import (
	"slices"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

const mi = 1 << 20

func (e *env) backupPVC() *corev1.PersistentVolumeClaim {
	return get(e, "shop-backups", &corev1.PersistentVolumeClaim{})
}

// provision gives the backup PVC the capacity that it requests.
func (e *env) provision() {
	pvc := e.backupPVC()
	pvc.Status.Phase, pvc.Status.Capacity = corev1.ClaimBound, pvc.Spec.Resources.Requests
	e.must(e.api.Status().Update(e.t.Context(), pvc))
}

func (e *env) allowExpansion() {
	e.create(&storagev1.StorageClass{
		Name: e.namespace, Provisioner: "test", AllowVolumeExpansion: new(true),
	})
	pvc := e.backupPVC()
	pvc.Spec.StorageClassName = &e.namespace
	e.must(e.api.Update(e.t.Context(), pvc))
}

// measure lets the archiver report its volume in MiB, and the start of the recoverable range.
func (e *env) measure(size, free int64, from time.Time) {
	e.t.Helper()
	e.setPod("archiver", get(e, "shop-archiver", &appsv1.Deployment{}).Spec.Template, corev1.PodRunning, running)
	e.served[archiverIP] = task.Status{
		Archive: &task.ArchiveStatus{Timeline: "t1", Primary: "shop-0"}, Range: &plan.Range{From: from, To: e.clock.Now()},
		Volume: &task.Volume{Path: "local://shop-backups", Bytes: size * mi, FreeBytes: free * mi},
	}
	e.round()
}

func (e *env) requested() string { return e.backupPVC().Spec.Resources.Requests.Storage().String() }

func TestBackupPVCGrowsAheadOfTheNextBackupUpToItsBound(t *testing.T) {
	t.Parallel()
	e := backedUp(t, mysqlv1.BackupSpec{})
	e.allowExpansion()
	e.provision()
	wantSize := func(size, free int64, want string) {
		t.Helper()
		e.measure(size, free, e.clock.Now())
		// The API server's admission learns of the StorageClass through a cache.
		e.eventually(func() bool { e.round(); return e.requested() == want })
	}
	wantSize(2048, 900, "2Gi")
	wantSize(500_000, 100, "2Gi") // the node's own file system
	wantSize(2048, 500, "3Gi")    // 76% full, and a backup has 312 MiB
	e.wantEvent("Expanding PVC shop-backups from 2Gi to 3Gi")
	e.wantCluster(mysqlv1.ConditionBackupSpaceAvailable, mysqlv1.ReasonBackupSpaceLow, "being expanded to 3Gi")

	e.newBackup("during-expansion", mysqlv1.MySQLBackupSpec{})
	e.round()
	if work := e.succeed(); work.Backup.ExpansionTimeout == 0 {
		t.Error("a backup would yield without waiting for the expansion")
	}
	e.provision()
	e.editCluster(func(c *mysqlv1.MySQLCluster) { c.Spec.Backup.VolumeSize = new(resource.MustParse("3Gi")) })
	wantSize(3072, 0, "3Gi")
	e.editCluster(func(c *mysqlv1.MySQLCluster) { c.Spec.Backup.VolumeSize = nil })
	for _, want := range []string{"4608Mi", "6912Mi", "10Gi", "10Gi"} {
		wantSize(e.backupPVC().Status.Capacity.Storage().Value()/mi, 0, want)
		e.provision()
	}
	e.wantCluster(mysqlv1.ConditionBackupSpaceAvailable, mysqlv1.ReasonBackupSpaceLow, "set spec.backup.volumeSize to more than 10Gi")
	e.newBackup("at-bound", mysqlv1.MySQLBackupSpec{})
	e.round()
	if work := e.succeed(); work.Backup.ExpansionTimeout != 0 {
		t.Error("a backup would wait for an expansion beyond the bound")
	}
}

func TestYieldedBackupIsReportedUntilTheRangeIsComplete(t *testing.T) {
	t.Parallel()
	const space, day = mysqlv1.ConditionBackupSpaceAvailable, 24 * time.Hour
	e := backedUp(t, mysqlv1.BackupSpec{Schedule: "@daily", RetentionDays: 3})
	e.provision()
	first := e.allBackups()[0]
	e.newBackup("by-user", mysqlv1.MySQLBackupSpec{})
	e.round()
	e.succeed()
	e.after(day)
	yielded := []string{first.Status.SnapshotID}
	work := e.finish(task.Status{Backup: &task.BackupResult{Size: 312 * mi, Deleted: yielded, Yielded: yielded}}).Backup
	if !slices.Equal(work.Yielding, yielded) || work.ExpansionTimeout != 0 {
		t.Errorf("the Job got %+v; want only the automatic backup to yield, at once", work)
	}
	from := e.clock.Now()
	e.measure(2048, 100, from)
	e.want(e.backup(first.Name).Status.Conditions, mysqlv1.ConditionExpired, mysqlv1.ReasonRetentionShortened, "had no room")
	e.wantCluster(space, mysqlv1.ReasonRetentionShortened, "less far than retentionDays (3)")
	e.wantCluster(space, mysqlv1.ReasonRetentionShortened, "has no StorageClass")
	e.wantCluster(mysqlv1.ConditionBackedUp, mysqlv1.ReasonBackupCompleted, "")
	e.wantEvent("Warning RetentionShortened")
	e.measure(2048, 1500, from)
	e.wantCluster(space, mysqlv1.ReasonBackupFits, "less far than retentionDays")

	e.after(3 * day)
	e.succeed()
	e.measure(2048, 100, from)
	e.wantCluster(space, mysqlv1.ReasonBackupSpaceLow, "")
	if e.exists(first.Name, &mysqlv1.MySQLBackup{}) {
		t.Error("the MySQLBackup without data was never deleted")
	}
}

func TestBackupStartsBeforeBinlogsTakeItsRoom(t *testing.T) {
	t.Parallel()
	e := backedUp(t, mysqlv1.BackupSpec{})
	e.provision()
	e.measure(2048, 1000, e.clock.Now())
	status, inventory := e.served[archiverIP], holding(e.allBackups()[0].Status.SnapshotID)
	status.Inventory, inventory.TailBytes = &inventory, 600*mi
	e.served[archiverIP] = status
	e.after(time.Minute)
	e.wantNoJob()
	inventory.TailBytes = 700 * mi
	e.round()
	e.wantEvent("binlogs are filling the backup volume")
	e.succeed()
	e.wantNoJob()
}

func TestDeletionProtectionHoldsTheBackupPVC(t *testing.T) {
	t.Parallel()
	e := backedUp(t, mysqlv1.BackupSpec{})
	e.editCluster(func(c *mysqlv1.MySQLCluster) { c.Spec.DeletionProtection = true })
	e.round()
	pvc := e.backupPVC()
	controllerutil.RemoveFinalizer(pvc, "kubernetes.io/pvc-protection") // as when no pod mounts it
	e.must(e.api.Update(t.Context(), pvc))
	e.must(e.api.Delete(t.Context(), pvc))
	e.round()
	if held := e.backupPVC(); held.UID != pvc.UID || !slices.Equal(held.Finalizers, []string{naming.FinalizerProtection}) {
		t.Fatalf("the PVC was not held: %+v", held.ObjectMeta)
	}
	e.wantCluster(mysqlv1.ConditionBackedUp, mysqlv1.ReasonBackupVolumeDeleted, "set spec.deletionProtection to false")

	e.editCluster(func(c *mysqlv1.MySQLCluster) { c.Spec.DeletionProtection, c.Spec.Backup = false, nil })
	e.round()
	if e.exists(pvc.Name, pvc) {
		t.Errorf("the PVC remains with %v", pvc.Finalizers)
	}
}
