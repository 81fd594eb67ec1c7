// SPDX-License-Identifier: Apache-2.0

package certs

import (
	"bytes"
	"context"
	"crypto/tls"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/mysqld"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/pki"
	"github.com/keelson-dev/mysql-operator/internal/pki/servercert"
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
	deferred  bool // the reload waits for mysqld to respond
	user      userCertificate
	status    atomic.Pointer[Status]
}

// NewLoader returns a Loader that has no certificates until Load succeeds.
func NewLoader(paths layout.Paths, identity pki.Identity, log logr.Logger) *Loader {
	return &Loader{paths: paths, identity: identity, log: log}
}

// Refresh periodically loads renewed certificates and makes mysqld reload them. server is nil while mysqld does not
// respond.
func (l *Loader) Refresh(ctx context.Context, server *mysqld.Server) {
	urgent := l.awaitsUserCertificate(server) || l.deferred && server != nil
	if !urgent && time.Since(l.checked) < checkInterval {
		return
	}
	l.checked = time.Now()
	changed, err := l.Load()
	if err != nil {
		l.log.Error(err, "Failed to load certificates")
	}
	// The flag stays set until mysqld has the files, so that a failed or skipped reload is retried.
	l.reloadDue = l.reloadDue || changed || urgent
	if l.reloadDue {
		l.reloadOrDefer(ctx, server)
	}
}

func (l *Loader) reloadOrDefer(ctx context.Context, server *mysqld.Server) {
	if l.deferred = server == nil; l.deferred {
		l.setStatus(l.user.wanted, "")
		return
	}
	l.log.Info("Reloading certificates")
	if err := l.reload(ctx, server); err != nil {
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
	anchors, served, err := l.readUserFiles()
	if err != nil {
		return false, err
	}
	u, wanted := &l.user, servercert.Presented(served, time.Now())
	before := [][]byte{l.current[0], l.current[1], l.current[2], u.anchors, u.mounted}
	if wanted == u.wanted && slices.EqualFunc(before, [][]byte{files[0], files[1], files[2], anchors, served}, bytes.Equal) {
		return false, nil
	}
	if err := l.store.Set(pki.Pair{CertPEM: files[1], KeyPEM: files[2]}, files[0]); err != nil {
		return false, fmt.Errorf("load certificates: %w", err)
	}
	// Only mysqld trusts the anchors. The manager's mutual TLS uses the store.
	if err := l.copyForMysqld([3][]byte{slices.Concat(files[0], anchors), files[1], files[2]}); err != nil {
		return false, err
	}
	l.current, u.anchors, u.mounted, u.wanted = files, anchors, served, wanted
	l.setStatus(l.Status().Fingerprint, "")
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
