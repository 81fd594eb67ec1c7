// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

func TestBackupVolumeReportsSpaceHistoryAndProgress(t *testing.T) {
	t.Parallel()
	c := manifest(t, namespace(t), "one_instance")
	c.Spec.Backup = &mysqlv1.BackupSpec{}
	p := install(t, c)
	backedUp(t, c)
	becomes(t, c, time.Minute, state{mysqlv1.ConditionBackupSpaceAvailable, metav1.ConditionTrue, mysqlv1.ReasonBackupFits})

	a := application(t, c)
	a.write(t, "CREATE TABLE t (id INT PRIMARY KEY); INSERT INTO t VALUES (1), (2), (3); DELETE FROM t WHERE id > 1; DROP TABLE t")
	table, want := a.write(t, "SELECT DATABASE()")+".t", regexp.MustCompile(`(?s):\d+ +DROP TABLE .*:\d+ +DELETE, 2 rows`)
	eventually(t, time.Minute, func() error {
		out, err := p.run(t, "history", "--table", table, "--since", "1h")
		if err == nil && !want.MatchString(out) {
			err = fmt.Errorf("the history does not match %s", want)
		}
		return err
	})

	out, err := p.run(t, "backup", "--method", "Logical")
	must(t, err)
	if regexp.MustCompile(`FailedScheduling|cannot be scheduled|connection refused|100%`).MatchString(out) || !strings.Contains(out, "Ki in ") {
		t.Error("the progress is alarming or untrue, or the size has no unit")
	}
}

func TestBackupStoreOutageIsNamed(t *testing.T) {
	t.Parallel()
	s3 := startS3(t)
	c := manifest(t, namespaceWithS3(t, s3), "one_instance")
	c.Spec.Backup = &mysqlv1.BackupSpec{StoragePath: storagePath}
	backedUp(t, c)

	service := &corev1.Service{Namespace: s3.Shell.Namespace, Name: s3.Shell.Pod}
	mergePatch(t, service, `{"spec":{"selector":{"down":"true"}}}`)
	// A connection that is open outlasts the Service's endpoints.
	must(t, env.DeleteAllOf(t.Context(), &corev1.Pod{}, client.InNamespace(c.Namespace), client.MatchingLabels{naming.LabelTask: "archive"}))
	// A request returns its error after two minutes of retries.
	failing := becomes(t, c, 110*time.Second, state{mysqlv1.ConditionBinlogsArchived, metav1.ConditionFalse, mysqlv1.ReasonArchiveFailed})
	got := meta.FindStatusCondition(failing.Status.Conditions, string(mysqlv1.ConditionBinlogsArchived)).Message
	if !strings.Contains(got, storagePath) || !strings.Contains(got, s3.Endpoint) {
		t.Errorf("the message %q does not name the store and its error", got)
	}
	mergePatch(t, service, `{"spec":{"selector":{"down":null}}}`)
	becomes(t, c, 2*time.Minute, state{mysqlv1.ConditionBinlogsArchived, metav1.ConditionTrue, ""})
}
