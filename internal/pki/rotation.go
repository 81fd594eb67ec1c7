// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"crypto/x509"
	"slices"
	"time"
)

// rotationOverlap is how long a new CA is trusted before it signs instance certificates, and how long the old CA is
// trusted after that. Mounted bundles update within two minutes, but applications may read theirs only at startup.
const rotationOverlap = 24 * time.Hour

// StaleAmong is like Stale, but keeps a pair from another trusted CA during the rotation overlap. Otherwise instances
// would refuse each other until their bundles update, and applications with the old bundle would fail until they
// restart.
func (ca CA) StaleAmong(trusted []byte, p Pair, r Request, now time.Time) string {
	why := ca.Stale(p, r, now)
	if why == "" || isOld(ca.cert, now) {
		return why
	}
	others, err := parseCertificates(trusted)
	if err == nil && slices.ContainsFunc(others, func(c *x509.Certificate) bool { return CA{cert: c}.outlastsOverlap(p, r, now) }) {
		return ""
	}
	return why
}

// outlastsOverlap reports whether a pair from this CA can be used throughout the rotation overlap. One that is due for
// renewal can, because it has about a month left. One that is not valid yet, because a clock was ahead, cannot:
// instances would refuse each other for another day.
func (ca CA) outlastsOverlap(p Pair, r Request, now time.Time) bool {
	why := ca.Stale(p, r, now)
	if why != expires {
		return why == ""
	}
	cert, err := ParseCertificate(p.CertPEM)
	return err == nil && !now.Before(cert.NotBefore) && now.Add(2*rotationOverlap).Before(cert.NotAfter)
}

// HasSucceeded reports whether this CA issued a stored certificate so long ago that the previous CA is no longer
// needed.
func (ca CA) HasSucceeded(certPEM []byte, now time.Time) bool {
	cert, err := ParseCertificate(certPEM)
	return err == nil && cert.CheckSignatureFrom(ca.cert) == nil && isOld(cert, now)
}

func isOld(cert *x509.Certificate, now time.Time) bool {
	return now.Sub(cert.NotBefore.Add(backdate)) >= rotationOverlap
}
