// SPDX-License-Identifier: Apache-2.0

package backup_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/backuppod"
	"github.com/keelson-dev/mysql-operator/internal/task/taskpod"
)

// snapshotCRD has no schema. The end-to-end test uses the real one.
const snapshotCRD = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: PLURAL.snapshot.storage.k8s.io, annotations: {api-approved.kubernetes.io: unapproved}}
spec:
  group: snapshot.storage.k8s.io
  scope: SCOPE
  names: {plural: PLURAL, kind: KIND}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]
`

func snapshotObject(kind string) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: map[string]any{"apiVersion": "snapshot.storage.k8s.io/v1", "kind": kind}}
}

func (e *env) createYAML(text string) *unstructured.Unstructured {
	object := &unstructured.Unstructured{}
	e.must(yaml.Unmarshal([]byte(text), object))
	e.eventually(func() bool { return e.api.Create(e.t.Context(), object) == nil })
	return object
}

// installSnapshotAPI installs the API with the class fast until the test ends.
func (e *env) installSnapshotAPI() {
	for _, names := range [][]string{
		{"KIND", "VolumeSnapshot", "PLURAL", "volumesnapshots", "SCOPE", "Namespaced"},
		{"KIND", "VolumeSnapshotClass", "PLURAL", "volumesnapshotclasses", "SCOPE", "Cluster"},
	} {
		crd := e.createYAML(strings.NewReplacer(names...).Replace(snapshotCRD))
		e.t.Cleanup(func() { e.must(e.api.Delete(context.WithoutCancel(e.t.Context()), crd)) })
		e.eventually(func() bool {
			return e.api.List(e.t.Context(), &unstructured.UnstructuredList{Object: snapshotObject(names[1] + "List").Object}) == nil
		})
	}
	e.createYAML(`{apiVersion: snapshot.storage.k8s.io/v1, kind: VolumeSnapshotClass, metadata: {name: fast}, driver: disk}`)
}

func (e *env) snapshot(name string) *unstructured.Unstructured {
	e.t.Helper()
	return get(e, name, snapshotObject("VolumeSnapshot"))
}

func (e *env) wantNoSnapshot(name string) {
	e.t.Helper()
	if e.exists(name, snapshotObject("VolumeSnapshot")) {
		e.t.Fatalf("VolumeSnapshot %s exists", name)
	}
}

func (e *env) setSnapshotStatus(name, status string) {
	e.t.Helper()
	e.must(e.api.Patch(e.t.Context(), e.snapshot(name), client.RawPatch(types.MergePatchType, []byte(`{"status":`+status+`}`))))
	e.round()
}

func (e *env) told(pod string) task.Snapshots {
	return backuppod.Snapshots(get(e, pod, &corev1.Pod{}).ObjectMeta)
}

func snapshotSpec(class string) mysqlv1.MySQLBackupSpec {
	return mysqlv1.MySQLBackupSpec{Method: mysqlv1.BackupVolumeSnapshot, VolumeSnapshotClassName: class}
}

// requestSnapshot runs the active Job until it has its VolumeSnapshot, and returns the name of both.
func (e *env) requestSnapshot() string {
	e.t.Helper()
	e.run(task.Status{Stage: task.StageSnapshotting, Donor: "shop-2"})
	job, _ := e.job()
	return job.Name
}

func (e *env) takeSnapshot(backup string, deleted ...string) string {
	e.t.Helper()
	e.newBackup(backup, snapshotSpec("fast"))
	e.round()
	name := e.requestSnapshot()
	e.setSnapshotStatus(name, `{"readyToUse":true,"restoreSize":"5Gi"}`)
	e.finish(task.Status{Backup: &task.BackupResult{Copies: 1, VolumeSnapshot: name, Deleted: deleted}})
	e.wantBackup(backup, mysqlv1.OperationCompleted, mysqlv1.ReasonBackupCompleted, "is VolumeSnapshot "+name)
	return name
}

// The test is not parallel, because the API is missing at first.
func TestSnapshots(t *testing.T) {
	e := newEnv(t)
	e.newCluster(nil)
	e.newBackup("early", snapshotSpec("fast"))
	e.round()
	e.wantBackup("early", mysqlv1.OperationFailed, mysqlv1.ReasonSnapshotUnsupported, "does not have the API snapshot.storage.k8s.io/v1")
	e.wantNoJob()

	e.installSnapshotAPI()
	e.takeSnapshot("late")
	for name, test := range map[string]func(*env){
		"a class that does not fit is refused":       unfitClassIsRefused,
		"the pod follows its snapshot":               podFollowsItsSnapshot,
		"a failed attempt leaves no snapshot":        failedAttemptLeavesNoSnapshot,
		"retention and deletion delete the snapshot": snapshotIsDeletedWithItsManifest,
		"a lost snapshot is reported and replaced":   lostSnapshotIsReplaced,
		"a restore is restarted on its snapshot":     restoreIsRestartedOnItsSnapshot,
		"a schedule passes on its class":             schedulePassesOnItsClass,
	} {
		t.Run(name, func(t *testing.T) {
			e := newEnv(t)
			e.newCluster(nil)
			test(e)
		})
	}
}

func unfitClassIsRefused(e *env) {
	refused := func(name, class, message string) {
		e.t.Helper()
		e.newBackup(name, snapshotSpec(class))
		e.round()
		e.wantBackup(name, mysqlv1.OperationFailed, mysqlv1.ReasonSnapshotUnsupported, message)
		e.wantNoJob()
	}
	refused("typo", "fats", "VolumeSnapshotClass fats does not exist; set volumeSnapshotClassName to one of: fast")
	refused("default", "", "no default VolumeSnapshotClass")
	pvc := &corev1.PersistentVolumeClaim{ObjectMeta: e.meta(naming.PVC("shop-2")), Spec: corev1.PersistentVolumeClaimSpec{
		AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
		Resources:   corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")}},
	}}
	pvc.Annotations = map[string]string{"volume.kubernetes.io/storage-provisioner": "nfs"}
	e.create(pvc)
	refused("driver", "fast", "is for the driver disk, but the instances' volumes are from nfs")
}

func podFollowsItsSnapshot(e *env) {
	e.newBackup("b", snapshotSpec("fast"))
	e.round()
	if job, work := e.job(); work.Backup.Method != plan.Snapshot || slices.ContainsFunc(job.Spec.Template.Spec.Volumes,
		func(v corev1.Volume) bool { return v.Ephemeral != nil }) {
		e.t.Fatalf("the Job has the method %s, or a work volume", work.Backup.Method)
	}
	name := e.requestSnapshot()
	if pvc, _, _ := unstructured.NestedString(e.snapshot(name).Object, "spec", "source", "persistentVolumeClaimName"); pvc != naming.PVC("shop-2") {
		e.t.Errorf("the snapshot is of PVC %q", pvc)
	}
	e.setSnapshotStatus(name, `{"error":{"message":"rate limit"}}`)
	e.wantBackup("b", mysqlv1.OperationRunning, mysqlv1.ReasonBackupRunning, "rate limit")
	if e.told(name).Own.Taken {
		e.t.Error("the pod was told of a snapshot that has not been taken")
	}
	e.setSnapshotStatus(name, `{"error":null,"creationTime":"2026-01-01T00:00:00Z"}`)
	if own := e.told(name).Own; !own.Taken || own.Ready || len(e.snapshot(name).GetOwnerReferences()) != 1 {
		e.t.Errorf("the pod was told %+v; want a taken snapshot that the backup still owns", own)
	}
	e.run(task.Status{Stage: task.StageAwaitingSnapshot, Donor: "shop-2"})
	e.must(e.api.Delete(e.t.Context(), e.snapshot(name)))
	e.round()
	if e.wantNoSnapshot(name); e.told(name).Own.UID != "" {
		e.t.Error("the pod was not told of the deletion")
	}
}

func failedAttemptLeavesNoSnapshot(e *env) {
	e.newBackup("b", snapshotSpec("fast"))
	e.round()
	first := e.requestSnapshot()
	e.finish(task.Status{Error: "the donor restarted"})
	e.wantNoSnapshot(first)

	// This attempt may have written its manifest, until the next one shows that it has not.
	e.after(time.Minute)
	second := e.requestSnapshot()
	e.setSnapshotStatus(second, `{"readyToUse":true}`)
	e.finish(task.Status{Error: "evicted"})
	if owners := e.snapshot(second).GetOwnerReferences(); len(owners) > 0 {
		e.t.Errorf("a ready snapshot is owned by %v", owners)
	}
	e.after(time.Minute)
	e.snapshot(e.requestSnapshot())
	e.wantNoSnapshot(second)
}

func snapshotIsDeletedWithItsManifest(e *env) {
	first := e.takeSnapshot("first")
	second := e.takeSnapshot("second", e.backup("first").Status.SnapshotID)
	e.wantNoSnapshot(first)
	e.after(time.Minute)
	e.want(e.backup("first").Status.Conditions, mysqlv1.ConditionExpired, mysqlv1.ReasonRetentionEnded, "")

	remove := func(name string, result *task.BackupResult) {
		b := e.backup(name)
		b.Spec.DeletionPolicy = mysqlv1.BackupDelete
		e.must(e.api.Update(e.t.Context(), b))
		e.round()
		e.must(e.api.Delete(e.t.Context(), b))
		e.round()
		e.finish(task.Status{Backup: result})
	}
	third := e.takeSnapshot("third")
	remove("second", &task.BackupResult{Deleted: []string{e.backup("second").Status.SnapshotID}})
	e.wantNoSnapshot(second)
	remove("third", &task.BackupResult{Warnings: []string{"it is the last full backup"}})
	e.snapshot(third)
}

func lostSnapshotIsReplaced(e *env) {
	name := e.takeSnapshot("b")
	e.editCluster(func(c *mysqlv1.MySQLCluster) {
		c.Spec.Backup = &mysqlv1.BackupSpec{Method: mysqlv1.BackupVolumeSnapshot, VolumeSnapshotClassName: "fast"}
	})
	e.round()
	e.wantCluster(mysqlv1.ConditionBackedUp, mysqlv1.ReasonBackupCompleted, "")
	e.archive(task.ArchiveStatus{Timeline: "t1"}, plan.Range{})
	e.round()
	archiver := list(e, &corev1.PodList{}).Items
	archiver = slices.DeleteFunc(archiver, func(p corev1.Pod) bool { return p.Labels[naming.LabelTask] != string(task.KindArchive) })
	if usable := e.told(archiver[0].Name).Usable; !slices.Equal(usable, []string{name}) {
		e.t.Errorf("the archiver was told of %v", usable)
	}

	e.setSnapshotStatus(name, `{"readyToUse":false,"error":{"message":"the disk is gone"}}`)
	e.want(e.backup("b").Status.Conditions, mysqlv1.ConditionExpired, mysqlv1.ReasonSnapshotMissing, "the disk is gone")
	e.wantCluster(mysqlv1.ConditionBackedUp, mysqlv1.ReasonBackupMissing, name)
	e.round()
	job, work := e.job()
	if usable := slices.Concat(e.told(archiver[0].Name).Usable, backuppod.Snapshots(job.Spec.Template.ObjectMeta).Usable); len(usable) > 0 {
		e.t.Errorf("pods were told of %v", usable)
	}
	if work.Backup.Method != plan.Snapshot {
		e.t.Errorf("the replacement has the method %s", work.Backup.Method)
	}
	if e.setSnapshotStatus(name, `{"readyToUse":true,"error":null}`); spec.Expired(e.backup("b")) {
		e.t.Error("a snapshot that has returned is still missing")
	}
}

func restoreIsRestartedOnItsSnapshot(e *env) {
	name, c := e.takeSnapshot("b"), e.operatorClient()
	runner := taskpod.Runner{Client: kube.NewClient(c, c), Uncached: c, Fetcher: e.served}
	in := resources.Input{Cluster: e.cluster(), Platform: resources.Platform{OperatorImage: "operator", MySQLRepository: "mysql"}}
	pod, err := backuppod.ForCluster(in, "drill", task.KindDrill)
	e.must(err)
	attempt := taskpod.Attempt{Owner: in.Cluster, Kind: task.KindDrill, Name: pod.Name}
	_, err = runner.Run(e.t.Context(), attempt.Of(pod), e.clock.Now())
	attempt.Stored = true
	e.must(err)
	poll := func() (task.Snapshots, corev1.PersistentVolumeClaimSpec) {
		o, err := runner.Run(e.t.Context(), attempt, e.clock.Now())
		if err != nil || o.Finished {
			e.t.Fatalf("Run() = %+v, %v; want a task that goes on", o, err)
		}
		template := get(e, "drill", &batchv1.Job{}).Spec.Template
		i := slices.IndexFunc(template.Spec.Volumes, func(v corev1.Volume) bool { return v.Ephemeral != nil })
		return backuppod.Snapshots(template.ObjectMeta), template.Spec.Volumes[i].Ephemeral.VolumeClaimTemplate.Spec
	}
	e.finish(task.Status{Error: "needs a volume", NeedsSnapshot: &task.SnapshotRequest{Name: name}})
	if told, pvc := poll(); told.Mounted != name || pvc.DataSource.Name != name || pvc.Resources.Requests.Storage().String() != "5Gi" {
		e.t.Fatalf("the Job was told %+v and has the volume %+v", told, pvc)
	}
	e.must(e.api.Delete(e.t.Context(), e.snapshot(name)))
	if told, pvc := poll(); told.Mounted != "" || told.Rejected[name] == "" || pvc.DataSource != nil {
		e.t.Fatalf("after the deletion, the Job was told %+v and has the volume %+v", told, pvc)
	}
}

func schedulePassesOnItsClass(e *env) {
	e.create(&mysqlv1.MySQLBackupSchedule{ObjectMeta: e.meta("hourly"), Spec: mysqlv1.MySQLBackupScheduleSpec{
		Schedule: "0 * * * *", MySQLClusterRef: &mysqlv1.ClusterReference{Name: "shop"},
		Method: mysqlv1.BackupVolumeSnapshot, VolumeSnapshotClassName: "fast",
	}})
	e.round()
	e.after(time.Hour)
	if class, _, _ := unstructured.NestedString(e.snapshot(e.requestSnapshot()).Object, "spec", "volumeSnapshotClassName"); class != "fast" {
		e.t.Errorf("the snapshot has the class %q", class)
	}
}
