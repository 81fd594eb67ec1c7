// SPDX-License-Identifier: Apache-2.0

package accounts

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/mysqld"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
)

// readTransport returns spec.tls.required, which the operator publishes in the application's Secret. TLS is required
// unless the Secret says otherwise.
func (s *Syncer) readTransport() (mysql.Transport, error) {
	mode, err := os.ReadFile(filepath.Join(s.Paths.App, naming.KeyAppSSLMode))
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return mysql.TLSRequired, fmt.Errorf("read Secret: %w", err)
	}
	if string(mode) == naming.SSLModePreferred {
		return mysql.TLSOptional, nil
	}
	return mysql.TLSRequired, nil
}

// syncTransport applies spec.tls.required to this server. mysqld always starts with TLS required, so a new process is
// handled at once; otherwise it would refuse clients without TLS for up to checkInterval after it opens.
func (s *Syncer) syncTransport(ctx context.Context, server *mysqld.Server) {
	if server == nil || server.StartID == s.transportStartID && time.Since(s.transportChecked) < checkInterval {
		return
	}
	s.transportStartID, s.transportChecked = server.StartID, time.Now()
	transport, err := s.readTransport()
	changed := false
	if err == nil {
		changed, err = server.DB.SetTransport(ctx, transport)
	}
	switch {
	case err != nil && server.Running():
		s.Log.Error(err, "Failed to apply spec.tls.required to the server")
	case changed && err == nil:
		s.Log.Info("Applied spec.tls.required to the server", "required", transport == mysql.TLSRequired)
	}
}

// syncOwnerTransport applies spec.tls.required to the application's account. Unlike a password change it does not wait
// for MountDelay: the server already follows the same mounted Secret, and a restored account must work at once.
func (s *Syncer) syncOwnerTransport(ctx context.Context, server *mysqld.Server, owner string) {
	transport, err := s.readTransport()
	if err != nil || owner == "" {
		return // syncTransport reports the error
	}
	changed, err := server.DB.SetOwnerTransport(ctx, owner, transport)
	switch {
	case err != nil && server.Running():
		s.Log.Error(err, "Failed to apply spec.tls.required to the application's account")
	case changed && err == nil:
		s.Log.Info("Applied spec.tls.required to the application's account", "required", transport == mysql.TLSRequired)
	}
}
