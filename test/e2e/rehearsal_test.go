// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// The preflight's search does not know that MySQL 9.7 answers TIMEDIFF() differently.
func TestUpgradeIsRehearsedOnRequestAndAutomatically(t *testing.T) {
	needsVersions(t, "8.4.2", "9.7.4")
	c := manifest(t, namespace(t), "one_instance")
	c.Spec.Version, c.Spec.Backup = "8.4.2", &mysqlv1.BackupSpec{}
	c.Spec.UpdateStrategy.Soak = &metav1.Duration{Duration: time.Second}
	c = backedUp(t, c)
	a, plugin := application(t, c), install(t, c)
	a.write(t, `CREATE TABLE t (id INT PRIMARY KEY, at DATETIME); INSERT INTO t VALUES (1, '2020-01-02 06:00');
		UPDATE t SET id = id + 1; SELECT TIMEDIFF(at, DATE(at)), 'private' FROM t`)

	report, err := plugin.run(t, "upgrade", "--to", "9.7.4", "--check")
	if err == nil || !strings.Contains(report, "TIMEDIFF") || !strings.Contains(report, "% of the executions") || strings.Contains(report, "private") {
		t.Fatalf("the check ended with %v", err)
	}
	checked := read(t, c)
	if checked.Generation != c.Generation {
		t.Error("the check has changed the spec")
	}

	// With another setting, the report of the check does not count.
	mergePatch(t, c.DeepCopy(), `{"spec":{"version":"9.7.4","mysql":{"config":{"div_precision_increment":"5"}}}}`)
	shown, err := plugin.run(t, "upgrade", "--to", "9.7.4")
	if err != nil || !strings.Contains(shown, "kubectl mysql status") {
		t.Errorf("the command ended with %v: %s", err, shown)
	}
	acceptFindings(t, c, "TIMEDIFF")
	c = runsVersion(t, c, "9.7.4", 0)
	if r := c.Status.Rehearsal; !r.Automatic || r.Report.FindingCount != 1 || r.Basis == checked.Status.Rehearsal.Basis {
		t.Errorf("the rehearsal of the upgrade is %+v", r)
	}
	a.expect(t, listRows, "2")
	var jobs batchv1.JobList
	must(t, env.List(t.Context(), &jobs, client.InNamespace(c.Namespace), client.MatchingLabels{naming.LabelTask: string(task.KindRehearsal)}))
	if len(jobs.Items) > 0 {
		t.Errorf("Job %s keeps its copy", jobs.Items[0].Name)
	}
}
