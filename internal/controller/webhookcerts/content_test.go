// SPDX-License-Identifier: Apache-2.0

package webhookcerts

import (
	"bytes"
	"crypto/x509"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/pki"
)

const day = 24 * time.Hour

func start() time.Time { return time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC) }

func request() pki.Request { return (&Keeper{Namespace: "operators"}).request() }

func mustCurrent(t *testing.T, data map[string][]byte, now time.Time) map[string][]byte {
	t.Helper()
	c, err := current(data, request(), now)
	if err != nil {
		t.Fatal(err)
	}
	out, err := c.data()
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// mustTrust fails unless a client that trusts bundle accepts the certificate in data for the webhook Service.
func mustTrust(t *testing.T, bundle []byte, data map[string][]byte, now time.Time) {
	t.Helper()
	roots, err := pki.ParseRoots(bundle)
	if err != nil {
		t.Fatal(err)
	}
	cert, err := pki.ParseCertificate(data[corev1.TLSCertKey])
	if err != nil {
		t.Fatal(err)
	}
	name := naming.WebhookService + ".operators.svc"
	if _, err := cert.Verify(x509.VerifyOptions{Roots: roots, DNSName: name, CurrentTime: now}); err != nil {
		t.Errorf("the API server would refuse the certificate: %v", err)
	}
}

func TestContentIsRenewedInTime(t *testing.T) {
	first := mustCurrent(t, nil, start())
	mustTrust(t, first[naming.KeyCACert], first, start())
	tests := map[string]struct {
		after                   time.Duration
		damage                  string // a key whose value was lost
		sameCertificate, sameCA bool
	}{
		"a fresh one stays": {after: day, sameCertificate: true, sameCA: true},
		"a certificate is replaced 30 days before it ends": {after: 61 * day, sameCA: true},
		"one that ended is replaced":                       {after: 100 * day, sameCA: true},
		"the CA is replaced years before it expires":       {after: 7 * 365 * day},
		"a lost key causes a new CA":                       {after: day, damage: naming.KeyCAKey},
		"a lost certificate is issued again":               {after: day, damage: corev1.TLSCertKey, sameCA: true},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			now := start().Add(test.after)
			before := map[string][]byte{}
			for key, value := range first {
				if key != test.damage {
					before[key] = value
				}
			}
			got := mustCurrent(t, before, now)
			if is := bytes.Equal(got[corev1.TLSCertKey], first[corev1.TLSCertKey]); is != test.sameCertificate {
				t.Errorf("the certificate stayed: %v, want %v", is, test.sameCertificate)
			}
			if is := bytes.Equal(got[naming.KeyCAKey], first[naming.KeyCAKey]); is != test.sameCA {
				t.Errorf("the CA was kept: %v, want %v", is, test.sameCA)
			}
			mustTrust(t, got[naming.KeyCACert], got, now)
			if !same(got, mustCurrent(t, got, now)) {
				t.Error("a second look changes the content again")
			}
		})
	}
}

// Another replica keeps serving the old certificate for a while.
func TestBothCAsAreTrustedDuringRotation(t *testing.T) {
	now := start().Add(7 * 365 * day)
	old := mustCurrent(t, mustCurrent(t, nil, start()), now.Add(-400*day)) // renews only the leaf
	old = mustCurrent(t, old, now.Add(-340*day))
	rotated := mustCurrent(t, old, now)
	mustTrust(t, rotated[naming.KeyCACert], rotated, now)
	mustTrust(t, rotated[naming.KeyCACert], old, now.Add(-340*day))
	later := mustCurrent(t, rotated, start().Add(10*365*day+day))
	if bytes.Count(later[naming.KeyCACert], []byte("BEGIN CERTIFICATE")) != 1 {
		t.Errorf("an expired CA is still trusted:\n%s", later[naming.KeyCACert])
	}
}
