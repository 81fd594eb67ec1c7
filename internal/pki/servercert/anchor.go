// SPDX-License-Identifier: Apache-2.0

package servercert

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"
)

// Authority is what it takes to verify a certificate. A renewal by the same CA for the same names has an equal one.
type Authority struct {
	// Issuer is the DER certificate of the CA that signed the server certificate.
	Issuer []byte `json:"issuer"`
	// ClientCA holds the PEM certificates with which applications verify the server.
	ClientCA []byte   `json:"clientCA"`
	Names    []string `json:"names"`
	HasIPs   bool     `json:"hasIPs,omitempty"`
	// ByKeyID and BySerial say how the server certificate refers to its issuer, besides by name.
	ByKeyID  bool `json:"byKeyID,omitempty"`
	BySerial bool `json:"bySerial,omitempty"`
}

func newAuthority(leaf, issuer *x509.Certificate, clientCA []byte) Authority {
	return Authority{
		Issuer: issuer.Raw, ClientCA: clientCA, Names: slices.Sorted(slices.Values(leaf.DNSNames)),
		HasIPs:  len(leaf.IPAddresses) > 0,
		ByKeyID: len(leaf.AuthorityKeyId) > 0 && len(issuer.SubjectKeyId) > 0, BySerial: namesIssuerSerial(leaf),
	}
}

// namesIssuerSerial reports whether the authority key identifier has the issuer's serial number, as easy-rsa writes it.
func namesIssuerSerial(leaf *x509.Certificate) bool {
	const serialTag = 2
	for _, extension := range leaf.Extensions {
		var fields []asn1.RawValue
		if extension.Id.String() != "2.5.29.35" {
			continue
		}
		if _, err := asn1.Unmarshal(extension.Value, &fields); err == nil {
			return slices.ContainsFunc(fields, func(f asn1.RawValue) bool { return f.Tag == serialTag })
		}
	}
	return false
}

// isConfusableWith reports whether OpenSSL could take one issuer for the other. It tries only the first match.
func (a Authority) isConfusableWith(b Authority) bool {
	one, errA := x509.ParseCertificate(a.Issuer)
	other, errB := x509.ParseCertificate(b.Issuer)
	if errA != nil || errB != nil || !bytes.Equal(one.RawSubject, other.RawSubject) ||
		bytes.Equal(one.RawSubjectPublicKeyInfo, other.RawSubjectPublicKeyInfo) {
		return false
	}
	return !a.ByKeyID || !b.ByKeyID || bytes.Equal(one.SubjectKeyId, other.SubjectKeyId)
}

// anchors returns the certificates with which mysqld and its client programs verify the user's certificates.
//
// The user's CAs cannot be used directly. OpenSSL needs a root, which the Secret may lack; mysqld would accept client
// certificates from them; and a public CA also signs for strangers. So each issuer is cross-signed, for server
// authentication and the certificates' names only, by a root whose key is discarded.
func anchors(trusted []Authority) ([]byte, error) {
	var names []string
	hasIPs := false
	for _, a := range trusted {
		hasIPs = hasIPs || a.HasIPs
		for _, name := range a.Names {
			names = append(names, strings.TrimPrefix(name, "*."))
		}
	}
	slices.Sort(names)
	names = slices.Compact(names)
	var out []byte
	for _, a := range trusted {
		limits := anchorTemplate()
		// All anchors permit all names, because OpenSSL picks any one of those that have the same issuer.
		limits.PermittedDNSDomains = names
		if !hasIPs {
			limits.ExcludedIPRanges = []*net.IPNet{
				{IP: make(net.IP, net.IPv4len), Mask: make(net.IPMask, net.IPv4len)},
				{IP: make(net.IP, net.IPv6len), Mask: make(net.IPMask, net.IPv6len)},
			}
		}
		pair, err := crossSign(a, limits)
		if err != nil {
			return nil, fmt.Errorf("cross-sign the CA: %w", err)
		}
		out = append(out, pair...)
	}
	return out, nil
}

// anchorTemplate never expires, because mysqld refuses to start with an expired certificate in its CA file.
func anchorTemplate() *x509.Certificate {
	const lastYear = 9999
	return &x509.Certificate{
		NotBefore: time.Unix(0, 0), NotAfter: time.Date(lastYear, time.January, 1, 0, 0, 0, 0, time.UTC),
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
	}
}

func crossSign(a Authority, cross *x509.Certificate) ([]byte, error) {
	issuer, err := x509.ParseCertificate(a.Issuer)
	if err != nil {
		return nil, fmt.Errorf("parse issuer: %w", err)
	}
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("generate key: %w", err)
	}
	root := anchorTemplate()
	root.Subject, root.SubjectKeyId = pkix.Name{CommonName: "Keelson anchor " + rand.Text()}, []byte(rand.Text())
	cross.RawSubject, cross.SubjectKeyId, cross.AuthorityKeyId = issuer.RawSubject, issuer.SubjectKeyId, root.SubjectKeyId
	cross.MaxPathLenZero = true
	if a.BySerial {
		root.RawSubject, cross.SerialNumber = issuer.RawIssuer, issuer.SerialNumber
	}
	rootDER, err := x509.CreateCertificate(rand.Reader, root, root, key.Public(), key)
	if err != nil {
		return nil, fmt.Errorf("create root: %w", err)
	}
	crossDER, err := x509.CreateCertificate(rand.Reader, cross, root, issuer.PublicKey, key)
	if err != nil {
		return nil, fmt.Errorf("sign issuer: %w", err)
	}
	return encode(&x509.Certificate{Raw: crossDER}, &x509.Certificate{Raw: rootDER}), nil
}
