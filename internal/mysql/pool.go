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
	return openPool(socket, user, password, maxConns, session())
}

// OpenUnprivilegedPool is OpenPool for an account without SESSION_VARIABLES_ADMIN, which could not set up our usual
// session.
func OpenUnprivilegedPool(socket, user string, password func() (string, error), maxConns int) (*sql.DB, error) {
	variables := session()
	delete(variables, "sql_log_off")
	delete(variables, "terminology_use_previous")
	return openPool(socket, user, password, maxConns, variables)
}

func openPool(socket, user string, password func() (string, error), maxConns int, variables map[string]string) (*sql.DB, error) {
	connector, err := newConnector(socket, user, password, variables)
	if err != nil {
		return nil, err
	}
	db := sql.OpenDB(connector)
	db.SetMaxOpenConns(maxConns)
	db.SetMaxIdleConns(maxConns)
	return db, nil
}

func newConnector(socket, user string, password func() (string, error), variables map[string]string) (driver.Connector, error) {
	cfg := mysql.NewConfig()
	cfg.Net, cfg.Addr, cfg.User = "unix", socket, user
	cfg.Timeout = loginTimeout
	cfg.InterpolateParams = true
	cfg.Params = variables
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
