// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/pki"
	"github.com/keelson-dev/mysql-operator/internal/testing/userca"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

func TestIntegrationCertManagerRenewsUnderLoad(t *testing.T) {
	certManager, kubectl := needsIntegration(t, "E2E_CERT_MANAGER"), integration("kubectl")
	crds := integration("go").run(t, "list", "-C", "../../tools/cert-manager", "-m", "-f", "{{.Dir}}/deploy/crds", "github.com/cert-manager/cert-manager")
	kubectl.run(t, "apply", "--server-side", "-f", crds)
	kubectl.run(t, "wait", "--for=condition=Established", "-f", crds)
	certManager.serve(t)

	c := manifest(t, namespace(t), "heavy")
	c.Spec.Replicas = new(int32(2))
	c.Spec.TLS = mysqlv1.TLSSpec{SecretRef: &mysqlv1.ObjectReference{Name: c.Name + "-server"}}
	ca := requestCertificate(t, c)
	l := createLoaded(t, c)
	l.app.awaitCA(t, c, ca)
	l.app.write(t, "CREATE TABLE t (id INT PRIMARY KEY, v TEXT)")
	first := issuedAt(t, c)
	l.underLoad(t, func(*framework.Load) {
		l.app.undisturbed(t, c, 1, func() {
			// The renewal is due now, and the next one after as long again.
			kubectl.run(t, "patch", "--namespace", c.Namespace, "certificate", c.Spec.TLS.SecretRef.Name, "--type=merge", "--patch",
				fmt.Sprintf(`{"spec":{"renewBefore":%q}}`, 90*24*time.Hour-time.Since(first).Round(time.Second)))
			l.app.awaitVerifying(t, c, func() error { return presentsNewerThan(t, l.c, first) })
			must(t, l.app.verifies(t, ca))
		})
	})
}

// requestCertificate creates the manual's Certificate with an issuer, and returns the CA.
func requestCertificate(t *testing.T, c *mysqlv1.MySQLCluster) *userca.Pair {
	t.Helper()
	ca := userca.Root(t, "company", time.Now())
	must(t, env.Create(t.Context(), &corev1.Secret{
		Namespace: c.Namespace, Name: "company-ca", Data: map[string][]byte{"tls.crt": ca.CertPEM, "tls.key": ca.KeyPEM},
	}))
	createAll(t, c.Namespace, []byte(`{apiVersion: cert-manager.io/v1, kind: Issuer, metadata: {name: company-ca}, spec: {ca: {secretName: company-ca}}}`))
	page, err := os.ReadFile("../../docs/tls.md")
	must(t, err)
	example := regexp.MustCompile("(?s)## cert-manager.*?```yaml\n(.*?)```").FindStringSubmatch(string(page))[1]
	createAll(t, c.Namespace, []byte(strings.NewReplacer("my-cluster", c.Name, "shop", c.Namespace, "ClusterIssuer", "Issuer").Replace(example)))
	return ca
}

func issuedAt(t *testing.T, c *mysqlv1.MySQLCluster) time.Time {
	t.Helper()
	secret := &corev1.Secret{}
	must(t, env.Get(t.Context(), client.ObjectKey{Namespace: c.Namespace, Name: c.Spec.TLS.SecretRef.Name}, secret))
	cert, err := pki.ParseCertificate(secret.Data["tls.crt"])
	must(t, err)
	return cert.NotBefore
}

func presentsNewerThan(t *testing.T, c *mysqlv1.MySQLCluster, old time.Time) error {
	t.Helper()
	for _, i := range c.Status.Instances {
		issued, err := time.Parse("Jan _2 15:04:05 2006 MST", mustLocal(t, c.Namespace, i.Name,
			"SELECT VARIABLE_VALUE FROM performance_schema.global_status WHERE VARIABLE_NAME = 'Ssl_server_not_before'"))
		must(t, err)
		if !issued.After(old) {
			return fmt.Errorf("%s presents the certificate of %s", i.Name, issued)
		}
	}
	return nil
}
