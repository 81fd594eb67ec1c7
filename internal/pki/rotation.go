// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"crypto/x509"
	"slices"
	"time"
)

// succession is how long a new authority is only trusted before it signs for instances, and how long the one before it is trusted after that. Mounts have
// a new bundle within two minutes, but applications may read theirs only when they start.
const succession = 24 * time.Hour

// StaleAmong is Stale once everybody has heard of the authority. Until then a pair of another one that is trusted stays in use: instances
// refused each other for two minutes, and applications that had read the bundle before were refused until they were started anew.
func (ca CA) StaleAmong(trusted []byte, p Pair, r Request, now time.Time) string {
	why := ca.Stale(p, r, now)
	if why == "" || isOld(ca.cert, now) {
		return why
	}
	others, err := parseCertificates(trusted)
	if err == nil && slices.ContainsFunc(others, func(c *x509.Certificate) bool { return CA{cert: c}.lasts(p, r, now) }) {
		return ""
	}
	return why
}

// lasts tells that a pair of the authority does for the succession. One that was due for renewal just then would have been of the new authority, a month before it ends.
// One that is not valid yet does not: a clock had been ahead, and instances refused each other for a day more.
func (ca CA) lasts(p Pair, r Request, now time.Time) bool {
	why := ca.Stale(p, r, now)
	if why != expires {
		return why == ""
	}
	cert, err := ParseCertificate(p.CertPEM)
	return err == nil && !now.Before(cert.NotBefore) && now.Add(2*succession).Before(cert.NotAfter)
}

// HasSucceeded tells whether a stored certificate is the authority's, and has been for so long that nobody needs the one before.
func (ca CA) HasSucceeded(certPEM []byte, now time.Time) bool {
	cert, err := ParseCertificate(certPEM)
	return err == nil && cert.CheckSignatureFrom(ca.cert) == nil && isOld(cert, now)
}

func isOld(cert *x509.Certificate, now time.Time) bool {
	return now.Sub(cert.NotBefore.Add(backdate)) >= succession
}
