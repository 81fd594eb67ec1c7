// SPDX-License-Identifier: Apache-2.0

package certs

import (
	"bytes"
	"context"
	"crypto/tls"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/go-logr/logr"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/mysqld"
	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/internal/pki"
)

const (
	secretMode = 0o600
	dirMode    = 0o750
	// checkInterval is how often the mounted files are read.
	checkInterval = 10 * time.Second
)

// Loader holds the certificates of one instance. ServerTLS and ClientTLS are safe for concurrent use; Load and Refresh
// must be called from one goroutine.
type Loader struct {
	paths     layout.Paths
	identity  pki.Identity
	log       logr.Logger
	store     pki.Store
	current   [3][]byte // the CA, certificate and key in use
	checked   time.Time
	reloadDue bool // mysqld has not loaded the current files yet
}

// NewLoader returns a Loader that has no certificates until Load succeeds.
func NewLoader(paths layout.Paths, identity pki.Identity, log logr.Logger) *Loader {
	return &Loader{paths: paths, identity: identity, log: log}
}

// Refresh periodically loads renewed certificates and makes mysqld reload them. server is nil while mysqld does not
// respond.
func (l *Loader) Refresh(ctx context.Context, server *mysqld.Server) {
	if time.Since(l.checked) < checkInterval {
		return
	}
	l.checked = time.Now()
	changed, err := l.Load()
	if err != nil {
		l.log.Error(err, "Failed to load certificates")
	}
	// The flag stays set until mysqld has the files, so that a failed or skipped reload is retried.
	l.reloadDue = l.reloadDue || changed
	if !l.reloadDue || server == nil {
		return
	}
	l.log.Info("Reloading certificates")
	if err := server.DB.ReloadTLS(ctx); err != nil {
		l.log.Error(err, "Failed to reload certificates")
		return
	}
	l.reloadDue = false
}

// Load reads the mounted files and reports whether they changed, in which case mysqld must reload them. If the kubelet
// swaps the directory between two reads, the mismatched files are rejected and the next call tries again.
func (l *Loader) Load() (changed bool, err error) {
	var files [3][]byte
	instance := l.identity.Instance
	for i, name := range []string{naming.KeyCACert, naming.CertKey(instance), naming.PrivateKey(instance)} {
		if files[i], err = os.ReadFile(filepath.Join(l.paths.TLS, name)); err != nil { //nolint:gosec // the pod's own layout
			return false, fmt.Errorf("read certificates: %w", err)
		}
	}
	if bytes.Equal(files[0], l.current[0]) && bytes.Equal(files[1], l.current[1]) && bytes.Equal(files[2], l.current[2]) {
		return false, nil
	}
	if err := l.store.Set(pki.Pair{CertPEM: files[1], KeyPEM: files[2]}, files[0]); err != nil {
		return false, fmt.Errorf("load certificates: %w", err)
	}
	if err := l.copyForMysqld(files); err != nil {
		return false, err
	}
	l.current = files
	return true, nil
}

func (l *Loader) copyForMysqld(files [3][]byte) error {
	if err := os.MkdirAll(filepath.Dir(l.paths.CA()), dirMode); err != nil {
		return fmt.Errorf("copy certificates: %w", err)
	}
	for i, path := range []string{l.paths.CA(), l.paths.Cert(), l.paths.Key()} {
		if err := layout.ReplaceFile(path, files[i], secretMode); err != nil {
			return fmt.Errorf("copy certificates: %w", err)
		}
	}
	return nil
}

// ServerTLS returns the TLS configuration of the manager's gRPC server.
func (l *Loader) ServerTLS() *tls.Config {
	return pki.ServerTLS(&l.store, pki.AcceptCluster(l.identity.Namespace, l.identity.Cluster), time.Now)
}

// ClientTLS returns the TLS configuration for calls to the named peer.
func (l *Loader) ClientTLS(instance string) *tls.Config {
	peer := l.identity
	peer.Instance = instance
	return pki.ClientTLS(&l.store, pki.AcceptOnly(peer), time.Now)
}
