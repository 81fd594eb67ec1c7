// SPDX-License-Identifier: Apache-2.0

package link

import (
	"bytes"
	"crypto/ed25519"
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"math/big"
	"os"
)

const minKeyLength = 32

var errOtherKey = errors.New("the link Secrets of the sites differ; copy one to the other site")

// loadTLS derives a key pair from the link Secret, and admits only a peer with the same. Nothing in it expires. The
// file is read for each connection, so that a changed Secret needs no restart.
func loadTLS(keyFile string) (*tls.Config, error) {
	text, err := os.ReadFile(keyFile) //nolint:gosec // a mounted Secret
	if err != nil {
		return nil, fmt.Errorf("read the link Secret: %w", err)
	}
	if text = bytes.TrimSpace(text); len(text) < minKeyLength {
		return nil, fmt.Errorf("the key in the link Secret has fewer than %d characters; create one with `openssl rand -hex 32`", minKeyLength)
	}
	seed, err := hkdf.Key(sha256.New, text, nil, "keelson site link", ed25519.SeedSize)
	if err != nil {
		return nil, err
	}
	private, template := ed25519.NewKeyFromSeed(seed), &x509.Certificate{SerialNumber: big.NewInt(1)}
	certificate, err := x509.CreateCertificate(rand.Reader, template, template, private.Public(), private)
	return &tls.Config{
		MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{{Certificate: [][]byte{certificate}, PrivateKey: private}},
		ClientAuth: tls.RequireAnyClientCert, SessionTicketsDisabled: true,
		InsecureSkipVerify: true, //nolint:gosec // VerifyConnection pins the public key
		VerifyConnection: func(state tls.ConnectionState) error {
			if public, ok := state.PeerCertificates[0].PublicKey.(ed25519.PublicKey); !ok || !public.Equal(private.Public()) {
				return errOtherKey
			}
			return nil
		},
	}, err
}
