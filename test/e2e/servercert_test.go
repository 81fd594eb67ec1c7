// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/testing/userca"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

// The certificates name only the -rw Service. The first has no ca.crt, and the second is from another, intermediate CA.
func TestServerCertificateFromSecret(t *testing.T) {
	c := manifest(t, namespaceWithS3(t, startS3(t)), "three_instances")
	c.Spec.Backup = &mysqlv1.BackupSpec{StoragePath: storagePath}
	backedUp(t, c)
	a, host := application(t, c), naming.ServiceHost(c.Namespace, naming.ServiceRW(c.Name))
	a.write(t, "CREATE TABLE t (id INT PRIMARY KEY, v TEXT)")
	one, other := userca.Root(t, "one", time.Now()), userca.Root(t, "other", time.Now())
	issuer := other.Intermediate(t, "issuer")
	first, second := one.Issue(t, host), issuer.Issue(t, host)
	secret := &corev1.Secret{
		Namespace: c.Namespace, Name: "server", Labels: map[string]string{naming.LabelCluster: c.Name},
		Data: map[string][]byte{"tls.crt": slices.Concat(first.CertPEM, one.CertPEM), "tls.key": first.KeyPEM},
	}
	must(t, env.Create(t.Context(), secret))

	a.undisturbed(t, c, 1, func() {
		setSecretRef(t, c, &mysqlv1.ObjectReference{Name: secret.Name})
		a.awaitCA(t, c, one)
		secret.Data["tls.key"] = second.KeyPEM
		must(t, env.Update(t.Context(), secret))
		becomes(t, c, time.Minute, state{mysqlv1.ConditionServerCertificateReady, metav1.ConditionFalse, mysqlv1.ReasonCertificateRejected})
		must(t, a.verifies(t, one))
		secret.Data["tls.crt"], secret.Data["ca.crt"] = slices.Concat(second.CertPEM, issuer.CertPEM), other.CertPEM
		must(t, env.Update(t.Context(), secret))
		a.awaitCA(t, c, other)
	})
	expectNoWarnings(t, c, mysqlv1.ReasonCertificateRejected)

	primaryKilled(t, read(t, c), a)
	must(t, a.verifies(t, other))
	for _, method := range []mysqlv1.BackupMethod{mysqlv1.BackupPhysical, mysqlv1.BackupLogical} {
		b := &mysqlv1.MySQLBackup{Namespace: c.Namespace, GenerateName: "backup-"}
		b.Spec.MySQLClusterRef.Name, b.Spec.Method = c.Name, method
		must(t, env.Create(t.Context(), b))
		finishes(t, b, mysqlv1.OperationCompleted, "")
	}
	becomes(t, c, backupTimeout, state{mysqlv1.ConditionBinlogsArchived, metav1.ConditionTrue, ""})

	a.undisturbed(t, c, 10_000_000, func() {
		setSecretRef(t, c, nil)
		a.awaitVerifying(t, c, func() error { return checkSecretRefRemoved(t, c) })
	})
	if a.verifies(t, other) == nil {
		t.Error("the removed certificate is still presented")
	}
	equalSets(t, ready(t, c, time.Minute))
}

func setSecretRef(t *testing.T, c *mysqlv1.MySQLCluster, ref *mysqlv1.ObjectReference) {
	t.Helper()
	now := read(t, c)
	changed := now.DeepCopy()
	changed.Spec.TLS.SecretRef = ref
	must(t, env.Patch(t.Context(), changed, client.MergeFrom(now)))
}

// undisturbed checks that a session keeps writing, and that no process restarts and the primary stays.
func (a app) undisturbed(t *testing.T, c *mysqlv1.MySQLCluster, from int, during func()) {
	t.Helper()
	processes := func() map[string]string {
		now := read(t, c)
		out := map[string]string{"epoch": fmt.Sprint(now.Status.HA.Epoch)}
		for _, instance := range now.Status.Instances {
			id, err := processIdentityOf(t.Context(), c, instance.Name)
			must(t, err)
			out[instance.Name] = id
		}
		return out
	}
	before := processes()
	t.Logf("the longest write took %s", a.writesGoOn(t, from, during))
	if after := processes(); !maps.Equal(before, after) {
		t.Errorf("the processes changed from %v to %v", before, after)
	}
}

// verifies connects with VERIFY_IDENTITY and only this CA.
func (a app) verifies(t *testing.T, ca *userca.Pair) error {
	t.Helper()
	const script = `printf %s "$0" >/tmp/user-ca.crt && MYSQL_PWD=$(cat /app/password) exec mysql --no-defaults --connect-timeout=5 ` +
		`--ssl-mode=VERIFY_IDENTITY --ssl-ca=/tmp/user-ca.crt -h "$1" -u $(cat /app/username) -e 'SELECT 1'`
	_, err := a.execute(t.Context(), "sh", "-c", script, string(ca.CertPEM), naming.ServiceHost(a.Namespace, naming.ServiceRW(a.cluster)))
	return err
}

func (a app) awaitCA(t *testing.T, c *mysqlv1.MySQLCluster, ca *userca.Pair) {
	t.Helper()
	a.awaitVerifying(t, c, func() error {
		if err := framework.Is(read(t, c), mysqlv1.ConditionServerCertificateReady, metav1.ConditionTrue, ""); err != nil {
			return err
		}
		return a.verifies(t, ca)
	})
}

// awaitVerifying waits for done, while a client that uses the connection Secret must always be able to verify the
// server. It annotates the instance pods, which makes the kubelet update their Secrets at once.
func (a app) awaitVerifying(t *testing.T, c *mysqlv1.MySQLCluster, done func() error) {
	t.Helper()
	began := time.Now()
	var annotated time.Time
	eventually(t, 4*time.Minute, func() error {
		if time.Since(annotated) > 5*time.Second {
			annotated = time.Now()
			a.write(t, "SELECT 1")
			for _, instance := range read(t, c).Status.Instances {
				pod := &corev1.Pod{Namespace: c.Namespace, Name: instance.Name}
				mergePatch(t, pod, fmt.Sprintf(`{"metadata":{"annotations":{"example.com/sync":"%d"}}}`, annotated.Unix()))
			}
		}
		return done()
	})
	t.Logf("the change took %s", time.Since(began).Round(time.Second))
}

// checkSecretRefRemoved checks that the condition is gone and that the replicas check the primary's host name again.
func checkSecretRefRemoved(t *testing.T, c *mysqlv1.MySQLCluster) error {
	t.Helper()
	now := read(t, c)
	if meta.FindStatusCondition(now.Status.Conditions, string(mysqlv1.ConditionServerCertificateReady)) != nil {
		return errors.New("the condition is still there")
	}
	const query = "SELECT SSL_VERIFY_SERVER_CERTIFICATE FROM performance_schema.replication_connection_configuration"
	if got := mustLocal(t, c.Namespace, aReplica(now), query); !strings.Contains(got, "YES") {
		return fmt.Errorf("SSL_VERIFY_SERVER_CERTIFICATE is %q", got)
	}
	return nil
}
