// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"database/sql"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/go-sql-driver/mysql"
)

// target specifies where to write.
type target struct {
	names   []string // host names, as in the server certificates
	address string   // address of all hosts; if empty, the names are resolved
	source  string   // HOST:PORT of a further server, whose TLS is optional and not verified
	app     string   // directory with the application Secret
}

// open connects to each host as the application user. Timeouts are short, because the time that a client waits for a
// dead server is measured as part of the write gap.
func open(where target) ([]*sql.DB, error) {
	secret := map[string]string{}
	for _, key := range []string{"username", "password", "database", "port"} {
		text, err := os.ReadFile(filepath.Join(where.app, key))
		if err != nil {
			return nil, fmt.Errorf("read Secret: %w", err)
		}
		secret[key] = strings.TrimSpace(string(text))
	}
	roots, err := readCA(filepath.Join(where.app, "ca.crt"))
	if err != nil {
		return nil, err
	}
	hosts := where.names
	if where.source != "" {
		hosts = append([]string{where.source}, hosts...)
	}
	all := make([]*sql.DB, 0, len(hosts))
	for _, host := range hosts {
		c := mysql.NewConfig()
		c.User, c.Passwd, c.DBName = secret["username"], secret["password"], secret["database"]
		c.Net, c.Addr = "tcp", net.JoinHostPort(cmp.Or(where.address, host), secret["port"])
		c.Timeout, c.ReadTimeout, c.WriteTimeout = time.Second, 2*time.Second, 2*time.Second
		c.TLS = &tls.Config{RootCAs: roots, ServerName: host, MinVersion: tls.VersionTLS12, InsecureSkipVerify: roots == nil}
		if host == where.source {
			c.Addr, c.TLS, c.TLSConfig = host, nil, "preferred"
		}
		connector, err := mysql.NewConnector(c)
		if err != nil {
			return nil, fmt.Errorf("configure: %w", err)
		}
		all = append(all, sql.OpenDB(connector))
	}
	return all, nil
}

// readCA reads the CA of the server certificates. A plain mysqld uses a self-signed certificate, so if the file is
// missing the connection is encrypted but not verified.
func readCA(file string) (*x509.CertPool, error) {
	text, err := os.ReadFile(file)
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read Secret: %w", err)
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(text) {
		return nil, errors.New("ca.crt contains no certificate")
	}
	return roots, nil
}
