// SPDX-License-Identifier: Apache-2.0

package mysql

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"fmt"

	"github.com/go-sql-driver/mysql"
)

// OpenPool returns a connection pool that is independent of any Server. It does not connect yet. password is called for
// each new connection.
func OpenPool(socket, user string, password func() (string, error), maxConns int) (*sql.DB, error) {
	connector, err := newConnector(socket, user, password)
	if err != nil {
		return nil, err
	}
	db := sql.OpenDB(connector)
	db.SetMaxOpenConns(maxConns)
	db.SetMaxIdleConns(maxConns)
	return db, nil
}

func newConnector(socket, user string, password func() (string, error)) (driver.Connector, error) {
	cfg := mysql.NewConfig()
	cfg.Net, cfg.Addr, cfg.User = "unix", socket, user
	cfg.Timeout = loginTimeout
	cfg.InterpolateParams = true
	cfg.Params = session()
	cfg.Logger = &mysql.NopLogger{} // errors are returned; the driver's own log lines would be unstructured
	err := cfg.Apply(mysql.BeforeConnect(func(_ context.Context, one *mysql.Config) (err error) {
		one.Passwd, err = password()
		return err
	}))
	if err != nil {
		return nil, fmt.Errorf("configure connection: %w", err)
	}
	connector, err := mysql.NewConnector(cfg)
	if err != nil {
		return nil, fmt.Errorf("configure connection: %w", err)
	}
	return connector, nil
}
