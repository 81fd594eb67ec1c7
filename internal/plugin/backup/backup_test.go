// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/yaml"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/testing/golden"
	"github.com/keelson-dev/mysql-operator/internal/testing/plugintest"
)

var kubectl = plugintest.Plugin{Command, ListCommand, RestoreCommand}

func storedBackup(t *testing.T, name, cluster, status string) *mysqlv1.MySQLBackup {
	t.Helper()
	b := &mysqlv1.MySQLBackup{
		Namespace: "shop", Name: name,
		Spec: mysqlv1.MySQLBackupSpec{MySQLClusterRef: mysqlv1.ClusterReference{Name: cluster}, BackupType: mysqlv1.BackupFull},
	}
	if err := yaml.UnmarshalStrict([]byte("{"+status+"}"), &b.Status); err != nil {
		t.Fatal(err)
	}
	return b
}

// statusScript stands in for the operator. It records the object that a command creates, and returns the next status
// each time that object is read. The last status repeats.
type statusScript struct {
	statuses []string
	created  client.Object
}

func (s *statusScript) funcs() interceptor.Funcs {
	return interceptor.Funcs{
		Create: func(ctx context.Context, api client.WithWatch, o client.Object, opts ...client.CreateOption) error {
			err := api.Create(ctx, o, opts...)
			if len(new(client.CreateOptions).ApplyOptions(opts).DryRun) == 0 {
				s.created = o.DeepCopyObject().(client.Object)
			}
			return err
		},
		Get: func(ctx context.Context, api client.WithWatch, key client.ObjectKey, o client.Object, _ ...client.GetOption) error {
			if err := api.Get(ctx, key, o); err != nil || s.created == nil || key.Name != s.created.GetName() {
				return err
			}
			status := s.statuses[0]
			if len(s.statuses) > 1 {
				s.statuses = s.statuses[1:]
			}
			return yaml.UnmarshalStrict([]byte("status: {"+status+"}"), o)
		},
	}
}

func (s *statusScript) run(t *testing.T, input, args string, objects ...client.Object) (r plugintest.Result) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		r = kubectl.Run(t, s.funcs(), append(objects, plugintest.BackedUp()), input, strings.Fields(args)...)
	})
	return r
}

const (
	statusFailed    = `phase: Failed, conditions: [{type: Complete, message: the bucket does not exist}]`
	statusExpired   = `phase: Completed, conditions: [{type: Expired, status: "True"}]`
	statusUploading = `phase: Running, progress: {stage: Uploading, bytes: 1073741824, totalBytes: 4294967296, percent: 25, secondsLeft: 90}`
	statusAvailable = `conditions: [{type: Available, status: "True"}]`
)

func TestBackupShowsProgressUntilComplete(t *testing.T) {
	script := statusScript{statuses: []string{
		``, `phase: Running, progress: {stage: Cloning, bytes: 1536}`, statusUploading, statusUploading,
		`phase: Running, conditions: [{type: Complete, message: retrying in 5s}]`,
		`phase: Completed, size: 312Mi, backupPath: s3://other`,
	}}
	r := script.run(t, "", "backup orders --name manual --method logical --path s3://other")
	plugintest.WantSame(t, r.Err, nil)
	plugintest.WantSame(t, script.created.(*mysqlv1.MySQLBackup).Spec, mysqlv1.MySQLBackupSpec{
		MySQLClusterRef: mysqlv1.ClusterReference{Name: "orders"}, BackupType: mysqlv1.BackupFull,
		Method: mysqlv1.BackupLogical, BackupPath: "s3://other", RetentionDays: 30,
	})
	plugintest.WantSame(t, r.Reported, "Created MySQLBackup manual.\nWaiting for the operator\nCloning: 1.5 KiB\n"+
		"Uploading: 1.0 GiB of 4.0 GiB (25%), 1m30s left\nretrying in 5s\n")
	plugintest.WantSame(t, r.Out, "Backup manual is complete: 312Mi in s3://other.\n")
}

func TestBackupNamesItsSnapshotOrSaysThatThereIsNone(t *testing.T) {
	for status, want := range map[string]string{
		`volumeSnapshot: s1`: "Backup b is complete: VolumeSnapshot s1, with its manifest in s3://abc.\n",
		`size: 1Gi`:          "Backup b is complete: 1Gi in s3://abc.\nNo VolumeSnapshot was taken; check the version of the operator.\n",
	} {
		script := statusScript{statuses: []string{`phase: Completed, backupPath: s3://abc, ` + status}}
		r := script.run(t, "", "backup orders --name b --snapshot-class fast")
		plugintest.WantSame(t, r.Out, want)
		created := script.created.(*mysqlv1.MySQLBackup).Spec
		plugintest.WantSame(t, created.Method, mysqlv1.BackupVolumeSnapshot)
		plugintest.WantSame(t, created.VolumeSnapshotClassName, "fast")
	}
}

func TestBackupWithoutWaitPrintsGeneratedName(t *testing.T) {
	var script statusScript
	r := script.run(t, "", "backup orders --wait=false")
	plugintest.WantSame(t, r.Err, nil)
	plugintest.WantSame(t, r.Out, "Created MySQLBackup "+script.created.GetName()+".\n")
	plugintest.WantSame(t, script.created.GetGenerateName(), "orders-20260102-0304-")
}

func TestBackupAndRestoreFailWithCause(t *testing.T) {
	const asks = "reason: AcceptanceRequired, message: t may differ}]"
	for _, c := range []struct{ args, status, want string }{
		{"backup orders", statusFailed, "failed: the bucket does not exist"},
		{"backup orders --name b --timeout 1s", statusUploading, "kubectl get -n shop mysqlbackup b --watch"},
		{"restore orders --latest --yes", statusFailed, "failed: the bucket does not exist"},
		{"restore orders --latest --to copy", `restore: {step: Failed, message: wrong key}`, "failed: wrong key"},
		{"restore orders --latest --to copy", `conditions: [{reason: InvalidSpec, message: bad spec}]`, "failed: bad spec"},
		{"restore orders --latest --to copy", statusAvailable, "nothing was restored"},
		{"restore orders --latest --to copy", "restore: {step: Preparing}, conditions: [{type: Available, " + asks, "your decision: t may differ"},
		{"restore orders --latest --yes", "phase: Running, progress: {stage: Serving}, conditions: [{type: Complete, " + asks, "your decision: t may differ"},
		{"restore orders --latest --to orders", "", "already exists"},
	} {
		script := statusScript{statuses: []string{c.status}}
		if r := script.run(t, "", c.args); r.Err == nil || !strings.Contains(r.Err.Error(), c.want) {
			t.Errorf("%s: got error %v, want %q", c.args, r.Err, c.want)
		}
	}
}

func TestBackupAndRestoreCreateNothingForInvalidInput(t *testing.T) {
	for args, want := range map[string]string{
		"backup missing":                            "missing",
		"backup orders --retention-days 0":          "at least 1",
		"backups missing":                           "missing",
		"restore orders --yes":                      "choose what to restore",
		"restore orders --yes --latest=false":       "choose what to restore",
		"restore orders --yes --latest --to=":       "--to is empty",
		"restore orders --yes --latest --gtid a:1":  "none of the others",
		"restore orders --yes --time 10:15":         "RFC 3339",
		"restore orders --yes --backup missing":     "not found",
		"restore orders --yes --backup failed":      "has no data",
		"restore orders --to copy --backup expired": "has expired",
		"restore orders --latest":                   "nothing was restored",
	} {
		var script statusScript
		r := script.run(t, "yes\n", args,
			storedBackup(t, "failed", "orders", statusFailed), storedBackup(t, "expired", "orders", statusExpired))
		if r.Err == nil || !strings.Contains(r.Err.Error(), want) || script.created != nil {
			t.Errorf("%s: got error %v and object %v, want only an error with %q", args, r.Err, script.created, want)
		}
	}
}

func TestRestoreInPlaceProceedsAfterConfirmation(t *testing.T) {
	script := statusScript{statuses: []string{`phase: Completed`}}
	r := script.run(t, "orders\n", "restore orders --backup nightly --time 2026-01-02T03:00:00.5Z",
		storedBackup(t, "nightly", "orders", `phase: Completed`))
	plugintest.WantSame(t, r.Err, nil)
	plugintest.WantSame(t, script.created.(*mysqlv1.MySQLRestore).Spec, mysqlv1.MySQLRestoreSpec{
		MySQLClusterRef: mysqlv1.ClusterReference{Name: "orders"}, BackupRef: &mysqlv1.ObjectReference{Name: "nightly"},
		Target: &mysqlv1.RecoveryTarget{Time: "2026-01-02T03:00:00.5Z"},
	})
	plugintest.WantSame(t, r.Out, "Restored orders to the state at 2026-01-02T03:00:00.5Z.\n")
}

func TestRestorePrintsItsWarning(t *testing.T) {
	script := statusScript{statuses: []string{`restore: {step: Done, point: {warning: backup b is unusable}}, ` + statusAvailable}}
	if r := script.run(t, "", "restore orders --to copy --latest"); !strings.HasSuffix(r.Out, "\nWarning: backup b is unusable.\n") {
		t.Errorf("got %q and %v", r.Out, r.Err)
	}
}

func TestRestoreToNewClusterCopiesSpecWithoutBackupSettings(t *testing.T) {
	script := statusScript{statuses: []string{
		`restore: {step: Preparing, progress: {stage: Replaying}}`, `restore: {step: Loading, message: cloning}`,
		`restore: {step: Done}`, `restore: {step: Done}, ` + statusAvailable,
	}}
	grown := &corev1.PersistentVolumeClaim{Namespace: "shop", Name: "data-orders-0"}
	grown.Spec.Resources.Requests = corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("15Gi")}
	r := script.run(t, "", "restore orders --to copy --before-gtid "+plugintest.Source+":7", grown)
	plugintest.WantSame(t, r.Err, nil)
	plugintest.WantSame(t, script.created.(*mysqlv1.MySQLCluster).Spec, mysqlv1.MySQLClusterSpec{
		Replicas: new(int32(3)), Storage: mysqlv1.StorageSpec{Size: resource.MustParse("15Gi")},
		Bootstrap: &mysqlv1.BootstrapSpec{Recovery: &mysqlv1.RecoverySpec{
			StoragePath: "s3://backups/prod", SourceCluster: "shop/orders", StorageAccess: plugintest.BackedUp().Spec.Backup.StorageAccess,
			Target: &mysqlv1.RecoveryTarget{BeforeGTID: plugintest.Source + ":7"},
		}},
	})
	plugintest.WantSame(t, r.Reported, "Created MySQLCluster copy.\nReplaying\nLoading: cloning\nWaiting for the operator\n")
}

func TestBackupsShowRecoverableRange(t *testing.T) {
	var transcript strings.Builder
	for _, args := range []string{"backups", "backups orders", "backups deleted"} {
		r := new(statusScript).run(t, "", args,
			storedBackup(t, "a", "orders", statusExpired), storedBackup(t, "b", "orders", statusFailed),
			storedBackup(t, "c", "orders", statusUploading), storedBackup(t, "d", "deleted",
				`phase: Completed, size: 312Mi, backupPath: s3://backups, completionTime: "2026-01-01T02:00:00Z"`))
		plugintest.WantSame(t, r.Err, nil)
		transcript.WriteString("$ " + args + "\n" + r.Out + "\n")
	}
	golden.Compare(t, "testdata/list.golden.txt", []byte(transcript.String()))
}

func TestCompletedBackupShowsItsWarning(t *testing.T) {
	b := mysqlv1.MySQLBackup{Status: mysqlv1.MySQLBackupStatus{Phase: mysqlv1.OperationCompleted, BackupPath: "s3://b/a; b"}}
	for message, want := range map[string]string{"": "", "; FLOAT is rounded; so on": "FLOAT is rounded; so on"} {
		b.Status.Conditions = []metav1.Condition{{Type: string(mysqlv1.ConditionComplete), Message: "backup 1 is stored in s3://b/a; b" + message}}
		if got := backupWarning(&b); got != want {
			t.Errorf("the warning is %q, want %q", got, want)
		}
	}
}

func TestRestoredClusterImportsNothing(t *testing.T) {
	if c := restoredCluster(plugintest.Importing(), restoreOptions{to: "copy", backup: "b"}); c.Spec.Import != nil || c.Spec.IsImported() {
		t.Errorf("the copy would import the source again: %+v", c.Spec)
	}
}

func TestRestoredClusterOmitsSitesAndNodePorts(t *testing.T) {
	c := plugintest.StandbySite()
	c.Spec.Services.RW.NodePort = 30001
	got := restoredCluster(c, restoreOptions{to: "copy"}).Spec
	plugintest.WantSame(t, got.Sites, nil)
	plugintest.WantSame(t, got.Services.RW.NodePort, 0)
}
