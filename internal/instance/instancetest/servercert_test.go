// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/pki/servercert"
	"github.com/keelson-dev/mysql-operator/internal/task/source"
	"github.com/keelson-dev/mysql-operator/internal/testing/userca"
)

// byIssuerSerial gives a certificate the authority key identifier that easy-rsa writes.
func (w *world) byIssuerSerial(issuer *x509.Certificate) func(*x509.Certificate) {
	name, err := asn1.Marshal(asn1.RawValue{Class: asn1.ClassContextSpecific, Tag: 4, IsCompound: true, Bytes: issuer.RawIssuer})
	w.must(err)
	serial, err := asn1.MarshalWithParams(issuer.SerialNumber, "tag:2")
	w.must(err)
	value, err := asn1.Marshal([]asn1.RawValue{
		{Class: asn1.ClassContextSpecific, Tag: 0, Bytes: issuer.SubjectKeyId},
		{Class: asn1.ClassContextSpecific, Tag: 1, IsCompound: true, Bytes: name},
		{FullBytes: serial},
	})
	w.must(err)
	return func(c *x509.Certificate) {
		c.ExtraExtensions = []pkix.Extension{{Id: asn1.ObjectIdentifier{2, 5, 29, 35}, Value: value}}
	}
}

// mountServerCertificate gives an instance the certificate to present, and the anchors of all certificates.
func (w *world) mountServerCertificate(name string, served *servercert.Certificate, all ...*servercert.Certificate) {
	var state servercert.State
	for _, c := range all {
		step, err := servercert.Next(state, servercert.View{
			Secret: "server", Want: c, Instances: []servercert.Instance{{Name: name}}, Now: time.Now(),
		})
		w.must(err)
		state = step.State
	}
	dir := w.instances[name].setup.Paths.TLS
	w.must(os.WriteFile(filepath.Join(dir, naming.KeyServerAnchors), state.Anchors, 0o600))
	w.must(os.WriteFile(filepath.Join(dir, naming.KeyServerCertificate), served.PEM, 0o600))
}

// refusesClientCertificate checks that a CA of the server certificate cannot authenticate clients.
func (w *world) refusesClientCertificate(name string, ca, issued *userca.Pair) {
	pair, err := tls.X509KeyPair(issued.CertPEM, issued.KeyPEM)
	w.must(err)
	client := w.owner()
	client.tls.ServerName = issued.Cert.DNSNames[0]
	client.tls.RootCAs.AddCert(ca.Cert)
	w.must(w.open(name, client).PingContext(w.t.Context()))
	client.tls = client.tls.Clone()
	client.tls.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &pair, nil }
	if w.open(name, client).PingContext(w.t.Context()) == nil {
		w.t.Error("mysqld accepted a client certificate from the user's CA")
	}
}

// The certificates name no instance. One is from an intermediate CA whose root the Secret lacks.
func TestUserCertificateServesClonesReplicasAndBackups(t *testing.T) {
	const host = "db.example.com"
	w := newWorld(t, 2)
	root, other := userca.Root(t, "root", time.Now()), userca.Root(t, "other", time.Now())
	issuer := root.Intermediate(t, "issuer")
	a, b := issuer.Issue(t, host), other.Issue(t, host, w.byIssuerSerial(other.Cert))
	first, err := servercert.Validate(servercert.Input{Cert: slices.Concat(a.CertPEM, issuer.CertPEM), Key: a.KeyPEM, Now: time.Now()})
	w.must(err)
	second, err := servercert.Validate(servercert.Input{Cert: b.CertPEM, Key: b.KeyPEM, CA: other.CertPEM, Now: time.Now()})
	w.must(err)
	w.mountServerCertificate("db-0", second, first, second)
	w.mountServerCertificate("db-1", first, first, second)
	w.build(2)

	for name, ca := range map[string]*userca.Pair{"db-0": other, "db-1": root} {
		client := w.owner()
		client.tls = &tls.Config{RootCAs: x509.NewCertPool(), ServerName: host, MinVersion: tls.VersionTLS12}
		client.tls.RootCAs.AddCert(ca.Cert)
		w.await(name, "is ready", (*wire.Snapshot).GetReady)
		w.must(w.open(name, client).PingContext(t.Context()))
	}
	w.refusesClientCertificate("db-0", other, other.Issue(t, host, func(c *x509.Certificate) {
		c.ExtKeyUsage[0] = x509.ExtKeyUsageClientAuth
	}))
	backups, err := source.New(*w.backupCluster(), w.snapshot("db-0").GetMarker().GetClusterUid())
	w.must(err)
	defer func() { _ = backups.Close() }()
	_, err = backups.OpenPrimary(t.Context())
	w.must(err)
}
