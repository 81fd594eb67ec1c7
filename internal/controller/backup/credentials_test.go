// SPDX-License-Identifier: Apache-2.0

package backup_test

import (
	"encoding/json"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/controller/backup"
	"github.com/keelson-dev/mysql-operator/internal/controller/backupschedule"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterbackup"
)

const proxyURL = "http://user:hunter2$$@proxy.test:3128"

// setProxy does what a restart of the operator with another HTTPS_PROXY does.
func (e *env) setProxy(url string) {
	proxy := map[string]string{"HTTPS_PROXY": url}
	e.backups.(*backup.Reconciler).Platform.Proxy = proxy
	e.clusters.(*clusterbackup.Reconciler).Platform.Proxy = proxy
	e.schedules.(*backupschedule.Reconciler).Platform.Proxy = proxy
}

// wantHidden checks that a pod gets a variable from a Secret, and that no workload shows the password.
func (e *env) wantHidden(template corev1.PodTemplateSpec, name, want string) {
	e.t.Helper()
	visible, err := json.Marshal([]any{list(e, &batchv1.JobList{}), list(e, &appsv1.DeploymentList{})})
	if e.must(err); strings.Contains(string(visible), "hunter2") {
		e.t.Fatal("a Job or a Deployment shows the password")
	}
	got := ""
	for _, v := range template.Spec.Containers[0].Env {
		if v.Name == name && v.ValueFrom != nil {
			got = string(get(e, v.ValueFrom.SecretKeyRef.Name, &corev1.Secret{}).Data[v.ValueFrom.SecretKeyRef.Key])
		}
	}
	if got != want {
		e.t.Errorf("%s = %q, want %q", name, got, want)
	}
}

func TestProxyPasswordIsOnlyInSecrets(t *testing.T) {
	t.Parallel()
	e := newEnv(t)
	archiver := func() *appsv1.Deployment { return get(e, "shop-archiver", &appsv1.Deployment{}) }
	e.s3Secret()
	e.setProxy(proxyURL)
	e.newCluster(&mysqlv1.BackupSpec{StoragePath: "s3://bucket"})
	e.round()
	job, _ := e.job()
	e.wantHidden(job.Spec.Template, "HTTPS_PROXY", proxyURL)
	e.wantHidden(archiver().Spec.Template, "HTTPS_PROXY", proxyURL)

	e.round()
	e.setProxy(proxyURL + "0")
	e.round()
	e.wantHidden(archiver().Spec.Template, "HTTPS_PROXY", proxyURL+"0")
	if got := archiver().Generation; got != 2 {
		t.Errorf("the archiver has the generation %d, want one restart for the new URL", got)
	}

	e.editCluster(func(c *mysqlv1.MySQLCluster) { // as release 0.5.0 admitted
		c.Spec.Backup.Pods = &mysqlv1.BackupPods{Env: []mysqlv1.EnvVar{{Name: "https_proxy", Value: "own:hunter2@proxy.test"}}}
	})
	e.round()
	e.wantHidden(archiver().Spec.Template, "https_proxy", "own:hunter2@proxy.test")
	e.wantHidden(job.Spec.Template, "HTTPS_PROXY", proxyURL+"0")
}

func TestProxyPasswordOfAnExternalDumpIsOnlyInASecret(t *testing.T) {
	t.Parallel()
	e := newEnv(t)
	e.setProxy(proxyURL)
	e.newExternalSchedule(nil)
	e.wantHidden(e.startDump().Spec.Template, "HTTPS_PROXY", proxyURL)
}

func TestRefusedProxySecretIsReported(t *testing.T) {
	t.Parallel()
	e := newEnv(t)
	e.setProxy(proxyURL)
	e.newExternalSchedule(nil)
	full := corev1.ResourceList{corev1.ResourceSecrets: resource.MustParse("2")}
	quota := &corev1.ResourceQuota{ObjectMeta: e.meta("secrets"), Spec: corev1.ResourceQuotaSpec{Hard: full}}
	e.create(quota)
	quota.Status = corev1.ResourceQuotaStatus{Hard: full, Used: full}
	e.must(e.api.Status().Update(t.Context(), quota))
	e.eventually(func() bool {
		return e.api.Create(t.Context(), &corev1.Secret{ObjectMeta: e.meta("probe")}, client.DryRunAll) != nil
	})
	e.clock.SetTime(e.clock.Now().Add(day))
	e.reconcile(e.schedules, "nightly")
	e.wantNoJob()
	e.wantEvent("quota")
}
