// SPDX-License-Identifier: Apache-2.0

package outside

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/keelson-dev/mysql-operator/internal/follow/feed"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/source"
)

const connectTimeout = 10 * time.Second

// Server is the source of an import.
type Server struct {
	DB *sql.DB
	// Login reads the binlogs.
	Login   feed.Source
	Version version.MySQL

	// refusesFlush is true once the server has refused LockGlobal despite the privileges.
	refusesFlush atomic.Bool
}

// Credentials are the contents of the user's Secrets.
type Credentials struct{ user, password, ca string }

// ReadCredentials reads the mounted Secrets.
func ReadCredentials(t task.Task) (c Credentials, _ error) {
	for file, into := range map[string]*string{t.Import.UserFile: &c.user, t.External.PasswordFile: &c.password, t.External.CAFile: &c.ca} {
		if file == "" {
			continue
		}
		text, err := os.ReadFile(file) //nolint:gosec // a mounted Secret
		if err != nil {
			return c, fmt.Errorf("read the source's credentials: %w", err)
		}
		*into = string(text)
	}
	c.user = strings.TrimSpace(c.user)
	return c, nil
}

// Connect logs in. An error names the remedy. The caller must close DB.
func Connect(ctx context.Context, to task.External, as Credentials) (_ *Server, err error) {
	s := &Server{Login: feed.Source{Host: to.Host, Port: to.Port, User: as.user, Password: as.password}}
	if s.Login.TLS, err = source.ExternalTLS(to, as.ca); err != nil {
		return nil, fmt.Errorf("read ca.crt of spec.import.source.tls.caSecretRef: %w", err)
	}
	config := mysql.NewConfig()
	config.Net, config.Addr, config.User, config.Passwd = "tcp", s.Login.String(), as.user, as.password
	config.Timeout, config.TLS = connectTimeout, s.Login.TLS
	if err = s.open(ctx, config); errors.Is(err, mysql.ErrNoTLS) && to.SSLMode == "PREFERRED" {
		config.TLS, s.Login.TLS = nil, nil
		err = s.open(ctx, config)
	}
	if err != nil {
		return nil, err
	}
	return s, nil
}

func (s *Server) open(ctx context.Context, config *mysql.Config) (err error) {
	ctx, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()
	if s.DB, err = tables.OpenReader(config); err != nil {
		return err
	}
	var banner string
	if err = s.DB.QueryRowContext(ctx, "SELECT @@version").Scan(&banner); err != nil {
		return errors.Join(fmt.Errorf("cannot log in to %s: %w; %s", s.Login, err, s.remedy(err)), s.DB.Close())
	}
	_, _ = fmt.Sscanf(banner, "%d.%d.%d", &s.Version.Major, &s.Version.Minor, &s.Version.Patch) // zero is refused
	if strings.Contains(banner, "MariaDB") || s.Version.Compare(version.MySQL{Major: 5, Minor: 7}) < 0 {
		return errors.Join(fmt.Errorf("the source runs %s, but only MySQL 5.7 or later can be followed; load a dump, as "+
			"docs/import.md describes", banner), s.DB.Close())
	}
	return nil
}

func (s *Server) remedy(err error) string {
	const accessDenied, hostDenied, tlsRequired = 1045, 1130, 3159
	_, refused := errors.AsType[*mysql.MySQLError](err)
	switch {
	case tables.IsError(err, accessDenied) && strings.HasSuffix(s.Login.Password, "\n"):
		return "the password in the Secret ends with a newline, which is probably not intended"
	case tables.IsError(err, accessDenied, hostDenied):
		return "check the username and the password in the Secret, and that the account accepts the addresses of pods"
	case errors.Is(err, mysql.ErrNoTLS):
		return "enable TLS on the source, or set spec.import.source.tls.mode to Disabled to copy its data unencrypted"
	case tables.IsError(err, tlsRequired), strings.Contains(strings.ToLower(err.Error()), "tls"), strings.Contains(err.Error(), "x509"):
		return "check spec.import.source.tls; a server without TLS 1.2 needs the mode Disabled"
	case refused:
		return "correct that on the source"
	}
	return "check the host and the port, the source's bind_address, and firewalls"
}

// since returns the first statement from a version on, and the second before it.
func (s *Server) since(first version.MySQL, current, old string) string {
	if s.Version.Compare(first) < 0 {
		return old
	}
	return current
}
