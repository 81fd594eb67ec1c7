// SPDX-License-Identifier: Apache-2.0

package source

import (
	"crypto/tls"
	"crypto/x509"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/pki"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// ExternalTLS returns the configuration for a server that the operator does not manage, or nil for no TLS.
func ExternalTLS(to task.External, ca string) (*tls.Config, error) {
	if to.SSLMode == "DISABLED" {
		return nil, nil
	}
	//nolint:gosec // the user's mode decides what is verified
	config := &tls.Config{MinVersion: tls.VersionTLS12, ServerName: to.Host, InsecureSkipVerify: to.SSLMode != "VERIFY_IDENTITY"}
	for _, suite := range tls.CipherSuites() {
		config.CipherSuites = append(config.CipherSuites, suite.ID)
	}
	// Many builds of MySQL 5.7 have no elliptic curves.
	config.CipherSuites = append(config.CipherSuites, tls.TLS_RSA_WITH_AES_128_GCM_SHA256, tls.TLS_RSA_WITH_AES_256_GCM_SHA384)
	if !strings.HasPrefix(to.SSLMode, "VERIFY_") {
		return config, nil
	}
	roots, err := pki.ParseRoots([]byte(ca))
	if err != nil {
		return nil, err
	}
	config.RootCAs = roots
	config.VerifyConnection = func(state tls.ConnectionState) error {
		between := x509.NewCertPool()
		for _, c := range state.PeerCertificates[1:] {
			between.AddCert(c)
		}
		_, err := state.PeerCertificates[0].Verify(x509.VerifyOptions{Roots: roots, Intermediates: between})
		return err
	}
	return config, nil
}
