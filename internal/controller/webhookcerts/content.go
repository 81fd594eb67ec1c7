// SPDX-License-Identifier: Apache-2.0

package webhookcerts

import (
	"bytes"
	"fmt"
	"maps"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/internal/pki"
)

// content is what the Secret holds.
type content struct {
	ca pki.CA
	// bundle is what is trusted: the authority first, then those before it that have not ended.
	bundle []byte
	pair   pki.Pair
}

// current returns the content that the Secret should have now: what is still good in data, and the rest made anew.
func current(data map[string][]byte, request pki.Request, now time.Time) (content, error) {
	ca, err := pki.ParseCA(data[naming.KeyCACert], data[naming.KeyCAKey])
	if err != nil || pki.NeedsRenewal(ca.Certificate(), now) {
		if ca, err = pki.NewCA(now); err != nil {
			return content{}, fmt.Errorf("make authority: %w", err)
		}
	}
	former := data[naming.KeyCACert]
	if _, err := pki.ParseRoots(former); err != nil {
		former = ca.CertPEM() // there is none, or somebody edited it
	}
	bundle, err := pki.Bundle(now, ca.CertPEM(), former)
	if err != nil {
		return content{}, fmt.Errorf("join authorities: %w", err)
	}
	pair := pki.Pair{CertPEM: data[corev1.TLSCertKey], KeyPEM: data[corev1.TLSPrivateKeyKey]}
	if ca.Stale(pair, request, now) != "" {
		if pair, err = ca.Issue(request, now); err != nil {
			return content{}, fmt.Errorf("issue certificate of the webhooks: %w", err)
		}
	}
	return content{ca: ca, bundle: bundle, pair: pair}, nil
}

// data returns the content as the Secret has it.
func (c content) data() (map[string][]byte, error) {
	key, err := c.ca.KeyPEM()
	if err != nil {
		return nil, fmt.Errorf("write authority: %w", err)
	}
	return map[string][]byte{
		naming.KeyCACert: c.bundle, naming.KeyCAKey: key,
		corev1.TLSCertKey: c.pair.CertPEM, corev1.TLSPrivateKeyKey: c.pair.KeyPEM,
	}, nil
}

// renewal returns when something of the content has to be made again.
func (c content) renewal() (time.Time, error) {
	cert, err := pki.ParseCertificate(c.pair.CertPEM)
	if err != nil {
		return time.Time{}, fmt.Errorf("read certificate of the webhooks: %w", err)
	}
	own, ca := pki.RenewalTime(cert), pki.RenewalTime(c.ca.Certificate())
	if ca.Before(own) {
		return ca, nil
	}
	return own, nil
}

func same(a, b map[string][]byte) bool { return maps.EqualFunc(a, b, bytes.Equal) }
