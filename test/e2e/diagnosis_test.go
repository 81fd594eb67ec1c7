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
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

// reportEvents returns the messages of the events that announce a diagnosis report.
func reportEvents(t *testing.T, c *mysqlv1.MySQLCluster) (messages []string) {
	t.Helper()
	var list corev1.EventList
	must(t, env.List(t.Context(), &list, client.InNamespace(c.Namespace),
		client.MatchingFields{"involvedObject.name": c.Name, "reason": "DiagnosisReport"}))
	for _, e := range list.Items {
		messages = append(messages, e.Message)
	}
	return messages
}

// awaitReport returns the file name of a cluster's report, once an event has announced it.
func awaitReport(t *testing.T, c *mysqlv1.MySQLCluster, want string) string {
	t.Helper()
	var messages []string
	eventually(t, 8*time.Minute, func() error {
		if messages = reportEvents(t, c); len(messages) == 0 {
			return fmt.Errorf("%s has no report: %+v", c.Name, read(t, c).Status.Instances)
		}
		return nil
	})
	t.Log(messages)
	if !strings.Contains(messages[0], want) {
		t.Errorf("the event does not contain %q", want)
	}
	return regexp.MustCompile(`diagnosis-report-\d{8}-\d{4}\.yaml`).FindString(messages[0])
}

func storedReports(t *testing.T, c *mysqlv1.MySQLCluster) map[string]string {
	t.Helper()
	var stored corev1.ConfigMap
	must(t, env.Get(t.Context(), client.ObjectKey{Namespace: c.Namespace, Name: c.Name + "-diagnosis"}, &stored))
	delete(stored.Data, "state.json")
	return stored.Data
}

func expectNoSecret(t *testing.T, ns, report string, others ...string) {
	t.Helper()
	var secrets corev1.SecretList
	must(t, env.List(t.Context(), &secrets, client.InNamespace(ns)))
	for _, secret := range secrets.Items {
		for key, value := range secret.Data {
			if regexp.MustCompile(`(?i)password|key`).MatchString(key) && len(value) > 0 && strings.Contains(report, string(value)) {
				t.Errorf("the report contains the key %s of Secret %s", key, secret.Name)
			}
		}
	}
	for _, other := range others {
		if strings.Contains(report, other) {
			t.Errorf("the report contains %q", other)
		}
	}
}

// In one cluster mysqld keeps exiting under its manager, and the report goes to S3. In the other, which has no backup
// store, a container keeps exiting.
func TestCrashLoopGetsOneDiagnosisReport(t *testing.T) {
	t.Parallel()
	const literal = "confidential-4711"
	s3 := startS3(t)
	ns := namespaceWithS3(t, s3)
	corrupt, broken := manifest(t, ns, "one_instance"), manifest(t, ns, "one_instance")
	corrupt.Spec.Backup = &mysqlv1.BackupSpec{StoragePath: storagePath, BinlogArchive: mysqlv1.BinlogArchiveDisabled}
	broken.Name = "broken"
	broken.Spec.PodTemplate = &mysqlv1.PodTemplateSpec{Spec: &runtime.RawExtension{Raw: fmt.Appendf(nil,
		`{"initContainers":[{"name":"setup","image":%q,"command":["sh","-c","echo %s; exit 3"]}]}`, env.Image(), literal)}}
	must(t, env.Create(t.Context(), broken))
	must(t, env.Create(t.Context(), corrupt))
	ready(t, corrupt, backupTimeout)

	// With a corrupt data dictionary, mysqld cannot start again.
	instance := framework.Container{Namespace: ns, Pod: naming.Instance(corrupt.Name, 0), Name: naming.ContainerMySQL}
	_, err := env.Execute(t.Context(), instance, nil, "sh", "-c", `cd /var/lib/mysql/data && rm mysql.ibd && yes | head -c 1048576 > mysql.ibd`)
	must(t, err)
	must(t, env.SignalMysqld(t.Context(), instance, "KILL"))
	crashed := time.Now()
	cli := install(t, corrupt)

	file := awaitReport(t, corrupt, "one-0 (DataCorruption); see diagnosis-report-")
	if took := time.Since(crashed); took < 5*time.Minute-5*time.Second {
		t.Errorf("the report came after %s", took)
	}
	directory := s3.Path(bucket, "clusters/"+ns+"/one/diagnosis")
	report, err := env.Execute(t.Context(), s3.Shell, nil, "cat", directory+"/"+file)
	must(t, err)
	t.Log(report)
	for _, want := range []string{"reason: DataCorruption", "ERROR mysqld MY-", "name: data-one-0", "allocatable:", "reason: Started", "recentDecisions:"} {
		if !strings.Contains(report, want) {
			t.Errorf("the report does not contain %q", want)
		}
	}
	other := awaitReport(t, broken, "broken-0 (AddedContainerFailure); see diagnosis-report-")
	otherReport := storedReports(t, broken)[other]
	t.Log(otherReport)
	if !strings.Contains(otherReport, "container setup exited with code 3") {
		t.Error("the report in the ConfigMap does not name the container")
	}
	onDemand, err := cli.run(t, "report")
	if err != nil || !strings.Contains(onDemand, "reason: DataCorruption") {
		t.Errorf("kubectl mysql report does not name the cause: %v", err)
	}
	expectNoSecret(t, ns, report+otherReport+onDemand, literal)

	files, err := env.Execute(t.Context(), s3.Shell, nil, "ls", directory)
	must(t, err)
	got := fmt.Sprint(len(strings.Fields(files)), len(storedReports(t, corrupt)), len(reportEvents(t, corrupt)),
		len(storedReports(t, broken)), len(reportEvents(t, broken)))
	if want := "1 0 1 1 1"; got != want {
		t.Errorf("the numbers of files, ConfigMap keys and events are %s, want %s", got, want)
	}
}
