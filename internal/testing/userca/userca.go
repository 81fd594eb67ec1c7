// SPDX-License-Identifier: Apache-2.0

package userca

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"testing"
	"time"
)

const validity = 60 * 24 * time.Hour

// Pair is a certificate and its key.
type Pair struct {
	Cert            *x509.Certificate
	CertPEM, KeyPEM []byte

	key *ecdsa.PrivateKey
}

// Root returns a self-signed CA that is valid at now.
func Root(t *testing.T, name string, now time.Time) *Pair {
	t.Helper()
	template := caTemplate(name)
	template.NotBefore, template.NotAfter = now.Add(-time.Hour), now.Add(validity)
	return sign(t, template, nil)
}

// Intermediate returns a CA that p has signed.
func (p *Pair) Intermediate(t *testing.T, name string) *Pair {
	t.Helper()
	template := caTemplate(name)
	template.NotBefore, template.NotAfter = p.Cert.NotBefore, p.Cert.NotAfter
	return sign(t, template, p)
}

// Issue returns a server certificate for the name, after applying the edits to its template.
func (p *Pair) Issue(t *testing.T, name string, edits ...func(*x509.Certificate)) *Pair {
	t.Helper()
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: name}, DNSNames: []string{name}, NotBefore: p.Cert.NotBefore, NotAfter: p.Cert.NotAfter,
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
	}
	for _, edit := range edits {
		edit(template)
	}
	return sign(t, template, p)
}

func caTemplate(name string) *x509.Certificate {
	return &x509.Certificate{Subject: pkix.Name{CommonName: name}, IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign}
}

func sign(t *testing.T, template *x509.Certificate, by *Pair) *Pair {
	t.Helper()
	check := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	check(err)
	if by == nil {
		by = &Pair{Cert: template, key: key}
	}
	der, err := x509.CreateCertificate(rand.Reader, template, by.Cert, key.Public(), by.key)
	check(err)
	cert, err := x509.ParseCertificate(der)
	check(err)
	keyDER, err := x509.MarshalECPrivateKey(key)
	check(err)
	return &Pair{
		Cert: cert, key: key, CertPEM: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}),
		KeyPEM: pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: keyDER}),
	}
}
