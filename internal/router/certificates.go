// SPDX-License-Identifier: Apache-2.0

package router

import (
	"bytes"
	"crypto/tls"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/pki"
	"github.com/keelson-dev/mysql-operator/internal/pki/servercert"
)

// reloadInterval is how often the mounted files are read.
const reloadInterval = 10 * time.Second

// certificates holds the router's own certificate, and the user's that the instances present.
type certificates struct {
	dir  string
	own  pki.Store
	user atomic.Pointer[userCertificate]
}

type userCertificate struct {
	pem    []byte
	parsed tls.Certificate
}

// load keeps the previous files at an error.
func (c *certificates) load() error {
	var files [3][]byte
	var errs [3]error
	for i, name := range []string{naming.KeyCACert, naming.KeyRouterCert, naming.KeyRouterKey} {
		files[i], errs[i] = os.ReadFile(filepath.Join(c.dir, name)) //nolint:gosec // the pod's own layout
	}
	if err := errors.Join(errs[:]...); err != nil {
		return fmt.Errorf("read certificates: %w", err)
	}
	return c.own.Set(pki.Pair{CertPEM: files[1], KeyPEM: files[2]}, files[0])
}

// present takes a certificate from a manager and not from the Secret, so that clients trust it exactly when they trust
// the instances. With none, the router presents its own.
func (c *certificates) present(pem []byte) {
	if now := c.user.Load(); len(pem) == 0 {
		c.user.Store(nil)
	} else if now == nil || !bytes.Equal(now.pem, pem) {
		if parsed, err := tls.X509KeyPair(pem, pem); err == nil { // the operator has validated it
			c.user.Store(&userCertificate{pem, parsed})
		}
	}
}

func (c *certificates) forClients() *tls.Config {
	return &tls.Config{MinVersion: tls.VersionTLS12, GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
		if user := c.user.Load(); user != nil {
			return &user.parsed, nil
		}
		own, err := c.own.Material()
		return &own.Certificate, err
	}}
}

// forServer accepts the certificate of one instance, or the user's if its manager has named it. The manager may do that
// a heartbeat after mysqld has changed. The router presents none, or every client would pass REQUIRE X509.
func (c *certificates) forServer(expect func() (pki.Identity, []byte)) *tls.Config {
	verify := func(state tls.ConnectionState) (err error) {
		for range quietTicks {
			identity, user := expect()
			if err = pki.ClientTLS(&c.own, pki.AcceptOnly(identity), time.Now).VerifyConnection(state); err == nil {
				return nil
			} else if fingerprint, _ := servercert.Describe(user); fingerprint == servercert.Fingerprint(state.PeerCertificates[0].Raw) {
				return nil
			}
			time.Sleep(tickInterval)
		}
		return err
	}
	return &tls.Config{MinVersion: tls.VersionTLS12, InsecureSkipVerify: true, VerifyConnection: verify} //nolint:gosec // verify does what this turns off
}
