// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"bytes"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/pki"
	"github.com/keelson-dev/mysql-operator/internal/testing/userca"
)

func TestLastGoodServerCertificateOutlivesItsSecret(t *testing.T) {
	t.Parallel()
	e := newEnv(t, 1)
	c, ca := e.cluster(1), userca.Root(t, "user", e.clock.Now())
	leaf := ca.Issue(t, "db.example.com")
	secret := &corev1.Secret{
		Namespace: c.Namespace, Name: "server",
		Data: map[string][]byte{"tls.crt": leaf.CertPEM, "tls.key": leaf.KeyPEM, "ca.crt": ca.CertPEM},
	}
	holds := func(name, key string, want []byte) bool {
		stored := &corev1.Secret{}
		e.must(e.r.Uncached.Get(t.Context(), client.ObjectKey{Namespace: c.Namespace, Name: name}, stored))
		return bytes.Contains(stored.Data[key], want)
	}
	c.Spec.TLS.SecretRef = &mysqlv1.ObjectReference{Name: secret.Name}
	e.create(secret)
	e.create(c)
	e.mustSettle()
	e.mustBe(mysqlv1.ConditionServerCertificateReady, metav1.ConditionTrue, mysqlv1.ReasonCertificateServed)

	e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.TLS.SecretRef.Name = "missing" })
	e.mustSettle()
	got := e.mustBe(mysqlv1.ConditionServerCertificateReady, metav1.ConditionFalse, mysqlv1.ReasonCertificateRejected)
	if !strings.Contains(got.Message, "does not exist") || !strings.Contains(got.Message, "stays in use") {
		t.Errorf("the message is %q", got.Message)
	}
	if !holds(naming.SecretTLS(c.Name), naming.KeyServerCertificate, leaf.CertPEM) || !holds(naming.SecretApp(c.Name), naming.KeyCACert, ca.CertPEM) {
		t.Error("the last good certificate or its CA is gone")
	}

	e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.TLS.SecretRef = nil })
	e.mustSettle()
	// The instance of this test never reports its certificate, so the removal does not finish.
	got = e.mustBe(mysqlv1.ConditionServerCertificateReady, metav1.ConditionFalse, mysqlv1.ReasonCertificateLoading)
	if !strings.Contains(got.Message, "c-0 to return") || holds(naming.SecretTLS(c.Name), naming.KeyServerCertificate, leaf.CertPEM) {
		t.Errorf("the certificate is left after the removal, or the message is %q", got.Message)
	}
}

// A manager holds binlogs for each instance that has a certificate in the Secret.
func TestRouterCertificateIsNotThatOfAnInstance(t *testing.T) {
	t.Parallel()
	e := newEnv(t, 1)
	c := e.cluster(1)
	c.Spec.Router = &mysqlv1.RouterSpec{}
	e.create(c)
	e.mustSettle()
	stored := &corev1.Secret{}
	e.must(e.r.Uncached.Get(t.Context(), client.ObjectKey{Namespace: c.Namespace, Name: naming.SecretTLS(c.Name)}, stored))
	for key := range stored.Data {
		if name, is := strings.CutSuffix(key, naming.CertKey("")); is && key != naming.KeyCACert && !naming.IsInstance(c.Name, name) {
			t.Errorf("the key %s names no instance", key)
		}
	}
	cert, err := pki.ParseCertificate(stored.Data[naming.KeyRouterCert])
	e.must(err)
	if cert.VerifyHostname(naming.Router(c.Name)) != nil || cert.VerifyHostname(naming.ServiceRW(c.Name)) == nil {
		t.Errorf("the router has the names %v", cert.DNSNames)
	}
}
