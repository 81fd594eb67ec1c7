// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

func isStrict() bool { return os.Getenv("E2E_STRICT") != "" }

// denyByDefault allows the operator's pods only the traffic of the manual's recipe.
func denyByDefault(t *testing.T, ns string) {
	t.Helper()
	page, err := os.ReadFile("../../docs/platforms.md")
	must(t, err)
	createAll(t, ns, regexp.MustCompile("(?s)## Default-deny policies.*?```yaml\n(.*?)```").FindSubmatch(page)[1])
	own, err := os.ReadFile("testdata/strict_policies.yaml")
	must(t, err)
	createAll(t, ns, own)
}

// checkProfile keeps the strict tests from passing on an ordinary cluster.
func checkProfile(t *testing.T, c *mysqlv1.MySQLCluster) {
	t.Helper()
	all, err := pods(t.Context(), c)
	must(t, err)
	for name, pod := range all {
		uid := ptr.Deref(pod.Spec.SecurityContext.RunAsUser, 0)
		if isStrict() && (!strings.Contains(pod.Status.PodIP, ":") || uid < 1e9 || len(pod.Spec.Containers) < 2) {
			t.Fatalf("pod %s has the address %s, the UID %d and %d containers", name, pod.Status.PodIP, uid, len(pod.Spec.Containers))
		}
	}
}

func beginPlainBackup(t *testing.T, c *mysqlv1.MySQLCluster, path mysqlv1.StoragePath) *mysqlv1.MySQLBackup {
	t.Helper()
	b := &mysqlv1.MySQLBackup{Namespace: c.Namespace, GenerateName: "backup-"}
	b.Spec.MySQLClusterRef.Name, b.Spec.BackupPath = c.Name, path
	must(t, env.Create(t.Context(), b))
	return b
}

func TestPlatformNamesAFailedBackupAndABlockedRestore(t *testing.T) {
	t.Parallel()
	c := manifest(t, namespaceWithS3(t, startS3(t)), "one_instance")
	if !isStrict() {
		denyByDefault(t, c.Namespace)
	}
	c.Spec.Backup = &mysqlv1.BackupSpec{StoragePath: storagePath}
	checkProfile(t, backedUp(t, c))
	failed := beginPlainBackup(t, c, "s3://no-such-bucket/x")
	finishes(t, failed, mysqlv1.OperationFailed, "no-such-bucket")
	eventually(t, time.Minute, func() error {
		var jobs batchv1.JobList
		must(t, env.List(t.Context(), &jobs, client.InNamespace(c.Namespace)))
		if i := slices.IndexFunc(jobs.Items, func(j batchv1.Job) bool { return j.Status.Active > 0 }); i >= 0 {
			return fmt.Errorf("%s is still active", jobs.Items[i].Name)
		}
		return nil
	})
	must(t, env.Delete(t.Context(), failed)) // it would hold the restore back

	policy := &networkingv1.NetworkPolicy{Namespace: c.Namespace, Name: "mysql-to-backup-pods"}
	mergePatch(t, policy, `{"spec":{"podSelector":{"matchLabels":{"disabled":"true"}}}}`)
	restore := beginRestore(t, c, nil)
	eventually(t, backupTimeout, func() error {
		if r := read(t, c).Status.Restore; r == nil || !strings.Contains(r.Message, "cannot connect to the restore Job") {
			return fmt.Errorf("status.restore is %+v", r)
		}
		return nil
	})
	application(t, c).write(t, "CREATE TABLE t (id INT PRIMARY KEY)")
	mergePatch(t, policy, `{"spec":{"podSelector":{"matchLabels":null}}}`)
	finishes(t, restore, mysqlv1.OperationCompleted, "")
}

func TestPlatformBacksUpAlthoughTheArchiversNodeIsFull(t *testing.T) {
	class := os.Getenv("E2E_MOVING_STORAGE_CLASS")
	if class == "" {
		t.Skip("not run: E2E_MOVING_STORAGE_CLASS names no StorageClass whose volumes can move between nodes")
	}
	c := manifest(t, namespace(t), "one_instance")
	c.Spec.Storage.StorageClassName, c.Spec.Backup = &class, &mysqlv1.BackupSpec{}
	backedUp(t, c)
	var archivers corev1.PodList
	must(t, env.List(t.Context(), &archivers, client.InNamespace(c.Namespace), client.MatchingLabels{naming.LabelTask: "archive"}))
	node := &corev1.Node{}
	must(t, env.Get(t.Context(), client.ObjectKey{Name: archivers.Items[0].Spec.NodeName}, node))
	most := resource.NewQuantity(node.Status.Allocatable.Memory().Value()/5*3, resource.BinarySI)
	filler := env.Application(c.Namespace, "filler", naming.SecretApp(c.Name))
	filler.Spec.NodeName, filler.Spec.Containers[0].Resources.Requests = node.Name, corev1.ResourceList{corev1.ResourceMemory: *most}
	_, err := env.Run(t.Context(), filler)
	must(t, err)
	mergePatch(t, c, fmt.Sprintf(`{"spec":{"backup":{"resources":{"requests":{"memory":%q}}}}}`, most))

	finishes(t, beginPlainBackup(t, c, ""), mysqlv1.OperationCompleted, "")
	becomes(t, c, backupTimeout, state{mysqlv1.ConditionBinlogsArchived, metav1.ConditionTrue, ""})
}
