// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/repository"
	"github.com/keelson-dev/mysql-operator/internal/mysql/protocol"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/source"
)

// dumpExternal dumps one database, or all except the system schemas, of a server that the operator does not manage.
func (r Runner) dumpExternal(ctx context.Context, upload *repository.Upload) (plan.Manifest, error) {
	server := r.Task.External
	manifest := plan.Manifest{Database: server.Database}
	password, err := os.ReadFile(server.PasswordFile)
	if err != nil {
		return manifest, fmt.Errorf("read the password: %w", err)
	}
	as := login{password: string(password), options: append(tcpOptions(server.Host, server.Port, server.User),
		"--ssl-mode="+server.SSLMode, "--get-server-public-key")}
	if server.CAFile != "" {
		as.options = append(as.options, "--ssl-ca="+server.CAFile)
	}
	databases, err := r.inspectExternal(ctx, as, &manifest)
	if err != nil {
		return manifest, err
	}
	if server.Database != "" {
		databases = []string{server.Database}
	}
	if len(databases) == 0 {
		return manifest, task.Permanent(fmt.Errorf("%s sees no database on %s; grant it access, or set databaseName",
			server.User, server.Host))
	}
	r.begin(task.StageUploading, 0)
	rows, err := externalRows(ctx, *server, as.password, manifest.MySQLVersion)
	if err == nil {
		defer rows.close()
		manifest.Warnings = uncommittedWarning(ctx, rows)
		if as.dial, err = externalDialer(ctx, rows, *server, as.password); err != nil {
			return manifest, fmt.Errorf("connect to %s: %w", server.Host, err)
		}
	} else {
		manifest.Warnings = append(manifest.Warnings, "only mysqldump can read this server, which rounds FLOAT values, drops the types "+
			"in JSON documents, and replaces 4-byte characters in labels and defaults: "+err.Error())
	}
	err = r.dump(ctx, upload, &manifest, as, dumpContent{options: []string{"--no-tablespaces"}, databases: databases, rows: rows})
	return manifest, err
}

// uncommittedWarning does not need the privilege to list XA transactions, because no binlog continues this dump.
func uncommittedWarning(ctx context.Context, rows *rowSource) []string {
	if xids, _ := listPrepared(ctx, rows.conn); len(xids) > 0 {
		return []string{"the XA transactions " + someOf(xids) + " were prepared but not committed, so the backup lacks their changes"}
	}
	return nil
}

// externalRows begins a snapshot. The driver has fewer ciphers and authentication plugins than mysqldump.
func externalRows(ctx context.Context, server task.External, password, version string) (_ *rowSource, err error) {
	if strings.Contains(version, "MariaDB") || strings.HasPrefix(version, "5.") && !strings.HasPrefix(version, "5.7.") {
		return nil, fmt.Errorf("it runs %s instead of MySQL 5.7 or later", version)
	}
	config, err := externalConfig(server, password)
	if err != nil {
		return nil, err
	}
	db, err := tables.OpenReader(config)
	if err != nil {
		return nil, err
	}
	rows, err := newRowSource(ctx, db)
	if err != nil {
		return nil, err
	}
	if err := rows.begin(ctx); err != nil {
		rows.close()
		return nil, err
	}
	return rows, nil
}

// externalDialer connects as the driver has. It returns nil for MySQL 5.7, on which mysqldump needs no relay.
func externalDialer(ctx context.Context, rows *rowSource, server task.External, password string) (dialer, error) {
	version, err := tables.QueryRow(ctx, rows.conn, "SELECT VERSION()")
	if err != nil || strings.HasPrefix(version[0], "5.") {
		return nil, err
	}
	config, err := externalConfig(server, password)
	if err != nil {
		return nil, err
	}
	if config.AllowFallbackToPlaintext {
		cipher, err := tables.Query(ctx, rows.conn, "SHOW SESSION STATUS LIKE 'Ssl_cipher'")
		if err != nil || len(cipher) == 0 { // a proxy may not report it
			return nil, err
		}
		if cipher[0][1] == "" {
			config.TLS = nil
		}
	}
	return func(ctx context.Context) (*protocol.Conn, error) {
		ctx, cancel := context.WithTimeout(ctx, config.Timeout)
		defer cancel()
		return protocol.Dial(ctx, protocol.Login{Address: config.Addr, User: server.User, Password: password, TLS: config.TLS, OldPlugins: true})
	}, nil
}

func externalConfig(server task.External, password string) (_ *mysql.Config, err error) {
	var ca []byte
	if server.CAFile != "" {
		if ca, err = os.ReadFile(server.CAFile); err != nil {
			return nil, err
		}
	}
	config := mysql.NewConfig()
	config.Net, config.Addr, config.User, config.Passwd = "tcp", net.JoinHostPort(server.Host, strconv.Itoa(server.Port)), server.User, password
	config.Timeout, config.AllowFallbackToPlaintext = time.Minute, server.SSLMode == "PREFERRED"
	config.TLS, err = source.ExternalTLS(server, string(ca))
	return config, err
}

// inspectExternal records the server's version and returns its databases.
func (r Runner) inspectExternal(ctx context.Context, as login, manifest *plan.Manifest) ([]string, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	rows, err := r.queryHex(ctx, as,
		"SELECT HEX(VERSION()); SELECT HEX(SCHEMA_NAME) FROM information_schema.SCHEMATA WHERE SCHEMA_NAME "+userSchemas)
	if err != nil {
		switch {
		case strings.Contains(err.Error(), "ERROR 1045") && strings.HasSuffix(as.password, "\n"):
			err = fmt.Errorf("%w; the password in the Secret ends with a newline, which is probably not intended", err)
		case strings.Contains(err.Error(), "ERROR 2026") && r.Task.External.CAFile == "":
			err = fmt.Errorf("%w; enable TLS 1.2 or later on the server, or set spec.tls.mode to Disabled to dump it unencrypted", err)
		}
		return nil, fmt.Errorf("connect to %s: %w", r.Task.External.Host, err)
	}
	values := slices.Concat(rows...)
	if len(values) == 0 {
		return nil, errors.New("list databases: the server returned nothing")
	}
	manifest.MySQLVersion = values[0]
	return values[1:], nil
}
