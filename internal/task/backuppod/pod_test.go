// SPDX-License-Identifier: Apache-2.0

package backuppod_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/labels"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/revision"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/backuppod"
)

func newPod(t *testing.T, kind task.Kind) backuppod.Pod {
	t.Helper()
	c := &mysqlv1.MySQLCluster{}
	c.Namespace, c.Name, c.UID = "prod", "shop", "uid"
	c.Spec.Version, c.Spec.Storage.Size = "9.7.4", resource.MustParse("10Gi")
	in := resources.Input{Cluster: c, Platform: resources.Platform{OperatorImage: "operator", MySQLRepository: "mysql"}}
	p, err := backuppod.ForCluster(in, "job", kind)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func build(t *testing.T, p backuppod.Pod) (corev1.PodTemplateSpec, task.Task) {
	t.Helper()
	job, err := backuppod.Job(p)
	if err != nil {
		t.Fatal(err)
	}
	decoded, err := task.Decode(job.Spec.Template.Spec.Containers[0].Env[0].Value)
	if err != nil {
		t.Fatal(err)
	}
	return job.Spec.Template, decoded
}

// volumeAt returns the volume that is mounted at a path.
func volumeAt(t *testing.T, pod corev1.PodSpec, path string) corev1.Volume {
	t.Helper()
	for _, mount := range pod.Containers[0].VolumeMounts {
		if mount.MountPath == path {
			return pod.Volumes[slices.IndexFunc(pod.Volumes, func(v corev1.Volume) bool { return v.Name == mount.Name })]
		}
	}
	t.Fatalf("nothing is mounted at %q", path)
	return corev1.Volume{}
}

func TestJobImageAndWorkVolumeDependOnTheTask(t *testing.T) {
	for _, test := range []struct {
		kind                  task.Kind
		method                plan.Method
		override, image, size string
	}{
		{task.KindBackup, plan.Physical, "0", "mysql:9.7.4", "10Gi"},
		{task.KindBackup, plan.Logical, "0", "mysql:9.7.4", "emptyDir"},
		{task.KindBackup, plan.Incremental, "0", "mysql:9.7.4", "emptyDir"},
		{task.KindRestore, "", "0", "mysql:9.7.4", "20Gi"},
		{task.KindRestore, "", "3Gi", "mysql:9.7.4", "3Gi"},
		{task.KindDrill, "", "0", "mysql:9.7.4", "20Gi"},
		{task.KindDelete, plan.Physical, "0", "operator", "emptyDir"},
	} {
		p := newPod(t, test.kind)
		p.Task.Backup, p.WorkSize = &task.Backup{Method: test.method}, resource.MustParse(test.override)
		template, decoded := build(t, p)
		size := "emptyDir"
		if work := volumeAt(t, template.Spec, decoded.WorkDir).Ephemeral; work != nil {
			size = work.VolumeClaimTemplate.Spec.Resources.Requests.Storage().String()
		}
		if image := template.Spec.Containers[0].Image; image != test.image || size != test.size {
			t.Errorf("%+v: image %s, work volume %s", test, image, size)
		}
		if labels.SelectorFromSet(resources.Selector(p.Cluster)).Matches(labels.Set(template.Labels)) {
			t.Errorf("%s: the pod matches the selector of the instances", test.kind)
		}
	}
}

func TestJobMountsEveryStore(t *testing.T) {
	p := newPod(t, task.KindBackup)
	p.Paths = []mysqlv1.StoragePath{
		"local://other/a", "local://other/b", "local://shop-backups", "nfs://filer/export/db", "s3://bucket/x",
	}
	template, decoded := build(t, p)
	stores := decoded.Stores
	if stores[0].Mount != stores[1].Mount || volumeAt(t, template.Spec, stores[0].Mount).PersistentVolumeClaim.ClaimName != "other" {
		t.Errorf("the PVC is not mounted once: %+v", stores)
	}
	if got := *volumeAt(t, template.Spec, stores[3].Mount).NFS; got.Server != "filer" || got.Path != "/export/db" {
		t.Errorf("NFS volume = %+v", got)
	}
	if got := volumeAt(t, template.Spec, stores[4].CredentialsDir).Secret.SecretName; got != "s3-credentials" {
		t.Errorf("S3 Secret = %s", got)
	}
	archiver, err := archiverOf(p)
	if err != nil {
		t.Fatal(err)
	}
	required := template.Spec.Affinity.PodAffinity.RequiredDuringSchedulingIgnoredDuringExecution
	selector := labels.SelectorFromSet(required[0].LabelSelector.MatchLabels)
	if len(required) != 1 || !selector.Matches(labels.Set(template.Labels)) || !selector.Matches(labels.Set(archiver.Spec.Template.Labels)) {
		t.Errorf("the required affinity %v must match the pod itself and the archiver", required)
	}
}

func TestJobRefusesInvalidPaths(t *testing.T) {
	for want, paths := range map[string][]mysqlv1.StoragePath{
		"no storage path": nil, "invalid storage path": {"ftp://x"}, "two copies": {"s3://abc/x", "s3://abc/x/"},
	} {
		p := newPod(t, task.KindBackup)
		p.Paths = paths
		if _, err := backuppod.Job(p); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("Job(%v) = %v; want an error with %q", paths, err, want)
		}
	}
}

func TestRequiredSecretsDependOnTheTask(t *testing.T) {
	key := &mysqlv1.ObjectReference{Name: "key"}
	for _, test := range []struct {
		kind   task.Kind
		access mysqlv1.StorageAccess
		want   []string
	}{
		{task.KindDelete, mysqlv1.StorageAccess{}, []string{"s3-credentials"}},
		{task.KindBackup, mysqlv1.StorageAccess{EncryptionSecretRef: key}, []string{"s3-credentials", "key", "shop-backup-client"}},
		{task.KindRestore, mysqlv1.StorageAccess{ServiceAccountName: "irsa"}, []string{"shop-backup-client", "shop-app"}},
	} {
		p := newPod(t, test.kind)
		p.Paths, p.Access = []mysqlv1.StoragePath{"s3://one", "s3://two"}, test.access
		var got []string
		for _, secret := range backuppod.RequiredSecrets(p) {
			got = append(got, secret.Name)
		}
		if diff := cmp.Diff(test.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", test.kind, diff)
		}
	}
}

func TestRestoreJobOffersTheDataWithTheOwnerPassword(t *testing.T) {
	p := newPod(t, task.KindRestore)
	p.Task.Restore = &task.Restore{SnapshotID: "id"}
	template, decoded := build(t, p)
	app := volumeAt(t, template.Spec, strings.TrimSuffix(decoded.Restore.OwnerPasswordFile, "/password")).Secret
	if decoded.Restore.Port != naming.PortMySQL || decoded.Restore.SnapshotID != "id" || app.SecretName != "shop-app" {
		t.Errorf("restore = %+v, Secret = %+v", decoded.Restore, app)
	}
	if p.Task.Restore.Port != 0 {
		t.Error("the builder changed its input")
	}
}

func TestRestoreJobGetsTheMemoryLimitOfTheRestoredPods(t *testing.T) {
	p := newPod(t, task.KindRestore)
	p.Cluster.Spec.Resources.Limits = corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("1Gi")}
	good := revision.Of(p.Cluster)
	updating := &mysqlv1.RolloutStatus{LastGoodRevision: good.Name, Revisions: []mysqlv1.RevisionStatus{good.Status()}}
	p.Cluster.Spec.Resources.Limits = corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("2Gi")}
	for want, rollout := range map[int64]*mysqlv1.RolloutStatus{1 << 30: updating, 2 << 30: nil} {
		p.Cluster.Status.Rollout = rollout
		if _, decoded := build(t, p); decoded.Restore.InstanceMemoryLimit != want {
			t.Errorf("the limit is %d, want %d", decoded.Restore.InstanceMemoryLimit, want)
		}
	}
}

func TestJobDefaultRequestsStayWithinLimits(t *testing.T) {
	p := newPod(t, task.KindBackup)
	p.Cluster.Spec.Backup = &mysqlv1.BackupSpec{}
	p.Cluster.Spec.Backup.Resources.Limits = corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("400Mi")}
	template, _ := build(t, p)
	if got := template.Spec.Containers[0].Resources.Requests; got.Memory().String() != "400Mi" || got.Cpu().String() != "100m" {
		t.Errorf("requests = %v", got)
	}
}

func TestRestoreAndDrillGetTheSettingsThatAffectData(t *testing.T) {
	for kind, want := range map[task.Kind]int{task.KindRestore: 1, task.KindDrill: 1, task.KindBackup: 0} {
		p := newPod(t, kind)
		p.Cluster.Spec.MySQL.Config = map[string]string{"innodb_ft_min_token_size": "2", "max_connections": "500"}
		if _, decoded := build(t, p); len(decoded.Cluster.Variables) != want {
			t.Errorf("a %s gets the variables %v", kind, decoded.Cluster.Variables)
		}
	}
}

// A restore serves its data for as long as the instances need, and a large one takes days.
func TestJobHasNoTimeLimitUnlessOneIsGiven(t *testing.T) {
	p := newPod(t, task.KindRestore)
	if job, err := backuppod.Job(p); err != nil || job.Spec.ActiveDeadlineSeconds != nil {
		t.Errorf("the Job of a restore has a time limit, or the error %v", err)
	}
	p.Deadline = time.Minute
	if job, err := backuppod.Job(p); err != nil || *job.Spec.ActiveDeadlineSeconds != 60 {
		t.Errorf("the Job lacks its time limit, or has the error %v", err)
	}
}
