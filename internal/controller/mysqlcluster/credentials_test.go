// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"bytes"
	"crypto/x509"
	"encoding/pem"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/certificates"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/pki"
)

// A stream that breaks before its instance has the new CA must reconnect with the old one.
func TestNewCADoesNotAffectOldStreams(t *testing.T) {
	var c credentials
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	source := func() (pki.Source, pki.Material) {
		ca, err := pki.NewCA(now)
		if err != nil {
			t.Fatal(err)
		}
		s, _, err := c.get(types.NamespacedName{Namespace: "ns", Name: "c"}, certificates.ClusterCA{Issuer: ca, Bundle: ca.CertPEM()}, now)
		if err != nil {
			t.Fatal(err)
		}
		m, err := s.Material()
		if err != nil {
			t.Fatal(err)
		}
		return s, m
	}
	old, before := source()
	_, next := source()
	if after, _ := old.Material(); !after.Roots.Equal(before.Roots) || next.Roots.Equal(before.Roots) {
		t.Error("old streams trust the new CA, or new streams trust the old CA")
	}
}

// A certificate that was issued while the clock was hours ahead is not valid after the clock is corrected.
func TestCertificateIsReissuedAfterClockCorrection(t *testing.T) {
	var c credentials
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	ca, err := pki.NewCA(now)
	if err != nil {
		t.Fatal(err)
	}
	for _, at := range []time.Time{now.Add(8 * time.Hour), now} {
		s, _, err := c.get(types.NamespacedName{Namespace: "ns", Name: "c"}, certificates.ClusterCA{Issuer: ca, Bundle: ca.CertPEM()}, at)
		if err != nil {
			t.Fatal(err)
		}
		m, err := s.Material()
		if err != nil {
			t.Fatal(err)
		}
		if cert := m.Certificate.Leaf; at.Before(cert.NotBefore) || at.After(cert.NotAfter) {
			t.Errorf("at %s the certificate is valid from %s to %s", at, cert.NotBefore, cert.NotAfter)
		}
	}
}

// Certificates would otherwise expire after three months in a cluster that is paused or has an invalid spec.
func TestCertificatesAreRenewedWhenPausedOrInvalid(t *testing.T) {
	t.Parallel()
	for name, edit := range map[string]func(*mysqlv1.MySQLCluster){
		"paused": func(c *mysqlv1.MySQLCluster) { c.Annotations = map[string]string{naming.AnnotationPaused: "true"} },
		"it cannot be carried out": func(c *mysqlv1.MySQLCluster) {
			c.Spec.PodTemplate = &mysqlv1.PodTemplateSpec{Spec: &runtime.RawExtension{Raw: []byte(`{"hostNetwork":true}`)}}
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e := readyCluster(t, 2)
			e.edit(edit)
			_ = e.settle() // an invalid spec returns an error
			before := e.transport.effective()
			_ = e.settle()
			if now := e.transport.effective(); now != before {
				t.Errorf("%d objects were written while nothing was to be done", now-before)
			}
			e.clock.SetTime(e.clock.Now().Add(80 * 24 * time.Hour))
			_ = e.settle()
			secret := &corev1.Secret{}
			e.must(e.api.Get(t.Context(), client.ObjectKey{Namespace: e.key.Namespace, Name: naming.SecretTLS(clusterName)}, secret))
			for _, instance := range []string{"c-0", "c-1"} {
				block, _ := pem.Decode(secret.Data[naming.CertKey(instance)])
				certificate, err := x509.ParseCertificate(block.Bytes)
				e.must(err)
				if left := certificate.NotAfter.Sub(e.clock.Now()); left < 80*24*time.Hour {
					t.Errorf("the certificate of %s ends in %s", instance, left)
				}
			}
		})
	}
}

// A new CA must be trusted before it is used, or instances and applications would reject each other. The old CA must be
// dropped afterwards, because it may have leaked.
func TestCARotationOverlaps(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 2)
	stored := func(name string) *corev1.Secret {
		secret := &corev1.Secret{}
		e.must(e.api.Get(t.Context(), client.ObjectKey{Namespace: e.key.Namespace, Name: name}, secret))
		return secret
	}
	check := func(when string, used []byte, trusted int) {
		t.Helper()
		e.mustSettle()
		tls := stored(naming.SecretTLS(clusterName))
		if n := bytes.Count(tls.Data[naming.KeyCACert], []byte("BEGIN")); n != trusted {
			t.Errorf("%s: %d authorities are trusted, want %d", when, n, trusted)
		}
		clusterCA, err := pki.ParseCertificate(used)
		e.must(err)
		for _, instance := range []string{"c-0", "c-1"} {
			certificate, err := pki.ParseCertificate(tls.Data[naming.CertKey(instance)])
			e.must(err)
			if err := certificate.CheckSignatureFrom(clusterCA); err != nil {
				t.Errorf("%s: %s has a certificate from another CA: %v", when, instance, err)
			}
		}
	}
	ca := func() []byte { return stored(naming.SecretCA(clusterName)).Data[naming.KeyCACert] }
	first := ca()
	e.must(e.api.Delete(t.Context(), stored(naming.SecretCA(clusterName))))
	check("at first", first, 2)
	e.clock.SetTime(e.clock.Now().Add(23 * time.Hour))
	check("before the day is over", first, 2)
	e.clock.SetTime(e.clock.Now().Add(2 * time.Hour))
	check("after a day", ca(), 2)
	e.clock.SetTime(e.clock.Now().Add(25 * time.Hour))
	check("after two", ca(), 1)

	// This is the procedure for a leaked key in docs/maintenance.md.
	e.must(e.api.Delete(t.Context(), stored(naming.SecretCA(clusterName))))
	e.mustSettle()
	e.must(e.api.Delete(t.Context(), stored(naming.SecretTLS(clusterName))))
	check("withdrawn at once", ca(), 1)
}

// Without a condition, nothing would explain why the application cannot log in.
func TestTooLongPasswordIsReported(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 1)
	secret := &corev1.Secret{}
	e.must(e.api.Get(t.Context(), client.ObjectKey{Namespace: e.key.Namespace, Name: naming.SecretApp(clusterName)}, secret))
	secret.Data[naming.KeyAppPassword] = bytes.Repeat([]byte("x"), naming.MaxPassword+1)
	e.must(e.api.Update(t.Context(), secret))
	_ = e.settle() // the error is reported in a condition
	for _, c := range e.get().Status.Conditions {
		if strings.Contains(c.Message, "257 bytes, but MySQL accepts at most 256") {
			return
		}
	}
	t.Errorf("no condition tells it: %+v", e.get().Status.Conditions)
}
