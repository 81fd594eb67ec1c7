// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/repository"
	"github.com/keelson-dev/mysql-operator/internal/task"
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
	_, err = r.dump(ctx, upload, &manifest, as,
		dumpContent{options: []string{"--set-gtid-purged=OFF", "--no-tablespaces"}, databases: databases})
	return manifest, err
}

// inspectExternal records the server's version and returns its databases.
func (r Runner) inspectExternal(ctx context.Context, as login, manifest *plan.Manifest) ([]string, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	rows, err := r.queryHex(ctx, as,
		"SELECT HEX(VERSION()); SELECT HEX(SCHEMA_NAME) FROM information_schema.SCHEMATA WHERE SCHEMA_NAME "+userSchemas)
	if err != nil {
		if strings.Contains(err.Error(), "ERROR 1045") && strings.HasSuffix(as.password, "\n") {
			err = fmt.Errorf("%w; the password in the Secret ends with a newline, which is probably not intended", err)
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
