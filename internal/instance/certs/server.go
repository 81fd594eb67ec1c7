// SPDX-License-Identifier: Apache-2.0

package certs

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/mysqld"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/pki/servercert"
)

// Status describes the instance's use of the certificate from spec.tls.secretRef.
type Status struct {
	// Anchors verify the certificates that other instances may present. It is empty if they present the operator's.
	Anchors []byte
	// Revision identifies the loaded files.
	Revision string
	// Fingerprint identifies the certificate that mysqld presents, or will when it starts. It is "" for the operator's.
	Fingerprint string
	// Served is that certificate with its key, once mysqld has accepted it.
	Served []byte
	// Refusal is why mysqld does not present the certificate.
	Refusal string
}

// userCertificate is the state of the certificate from spec.tls.secretRef. mysqld always starts with the operator's
// certificate and is switched before it accepts clients, so that no user's certificate can keep it from starting.
type userCertificate struct {
	// anchors and mounted are the files as last read.
	anchors, mounted []byte
	// wanted is the fingerprint of mounted, or "" if there is none or it has expired.
	wanted string
	// accepted is the last certificate that mysqld accepted, or nil for the operator's.
	accepted []byte
	// startID identifies the mysqld process that was last switched to a user's certificate.
	startID string
}

// Status returns the current status. It is safe for concurrent use, also on a nil Loader.
func (l *Loader) Status() Status {
	if l == nil || l.status.Load() == nil {
		return Status{}
	}
	return *l.status.Load()
}

// Presented returns the certificate that mysqld presents to clients. It is safe for concurrent use.
func (l *Loader) Presented() (*tls.Certificate, error) {
	if served := l.Status().Served; served != nil {
		parsed, err := tls.X509KeyPair(served, served)
		return &parsed, err
	}
	own, err := l.store.Material()
	return &own.Certificate, err
}

func (l *Loader) setStatus(fingerprint, refusal string) {
	u := &l.user
	status := &Status{Anchors: u.anchors, Revision: servercert.Revision(u.anchors, u.mounted), Fingerprint: fingerprint, Refusal: refusal}
	if fingerprint != "" {
		status.Served = u.accepted
	}
	l.status.Store(status)
}

// readUserFiles reads the certificate before the anchors. If the kubelet updates the files in between, the anchors are
// the newer ones, and the next read corrects the pair.
func (l *Loader) readUserFiles() (anchors, served []byte, err error) {
	var files [2][]byte
	for i, name := range []string{naming.KeyServerCertificate, naming.KeyServerAnchors} {
		files[i], err = os.ReadFile(filepath.Join(l.paths.TLS, name)) //nolint:gosec // the pod's own layout
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, nil, fmt.Errorf("read certificates: %w", err)
		}
	}
	return files[1], files[0], nil
}

// awaitsUserCertificate reports whether server has started since the user's certificate was last presented.
func (l *Loader) awaitsUserCertificate(server *mysqld.Server) bool {
	return server != nil && l.user.wanted != "" && l.user.startID != server.StartID
}

// reload makes mysqld load the current files. If it refuses the user's certificate, it gets the previous one or the
// operator's, so that renewed CAs still take effect.
func (l *Loader) reload(ctx context.Context, server *mysqld.Server) error {
	u := &l.user
	if u.wanted == "" && u.startID != server.StartID {
		l.setStatus("", "")
		return server.DB.ReloadTLS(ctx)
	}
	u.startID = server.StartID
	refused := l.present(ctx, server, u.mounted)
	if refused == nil {
		return nil
	}
	if l.present(ctx, server, u.accepted) != nil {
		_ = l.present(ctx, server, nil) // the caller retries in any case
	}
	l.setStatus(l.Status().Fingerprint, refused.Error())
	return refused
}

// present switches mysqld to a user's certificate, or to the operator's if served is empty or has expired.
func (l *Loader) present(ctx context.Context, server *mysqld.Server, served []byte) error {
	cert, key := l.paths.Cert(), l.paths.Key()
	fingerprint := servercert.Presented(served, time.Now())
	if fingerprint != "" {
		cert = filepath.Join(filepath.Dir(cert), naming.KeyServerCertificate)
		key = cert
		if err := layout.ReplaceFile(cert, served, secretMode); err != nil {
			return fmt.Errorf("copy the server certificate: %w", err)
		}
	}
	if err := server.DB.PresentCertificate(ctx, cert, key); err != nil {
		return err
	}
	l.user.accepted = served
	l.setStatus(fingerprint, "")
	return nil
}
