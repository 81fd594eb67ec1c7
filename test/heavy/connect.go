// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/go-sql-driver/mysql"
)

const (
	// shortTimeout is how long the clients of short transactions wait for a server that may be partitioned.
	shortTimeout = 20 * time.Second
	// longTimeout allows for a large statement on a saturated server.
	longTimeout = 3 * time.Minute
	// retryPause keeps the TLS handshakes of reconnecting clients from taking the CPUs during a failover.
	retryPause = 500 * time.Millisecond
)

// target is a driver.Connector that connects to whichever of its addresses accepts writes.
type target struct {
	config    *mysql.Config
	addresses []string
}

// readTarget reads the application's Secret. Certificates are not verified; test/load does that.
func readTarget(dir string, hosts []string) (target, error) {
	c, port := mysql.NewConfig(), ""
	for key, value := range map[string]*string{"username": &c.User, "password": &c.Passwd, "database": &c.DBName, "port": &port} {
		text, err := os.ReadFile(filepath.Join(dir, key))
		if err != nil {
			return target{}, fmt.Errorf("read Secret: %w", err)
		}
		*value = strings.TrimSpace(string(text))
	}
	c.Net, c.TLSConfig, c.Timeout, c.Logger = "tcp", "preferred", 2*time.Second, &mysql.NopLogger{}
	c.MultiStatements, c.InterpolateParams = true, true
	where := target{config: c}
	for _, host := range hosts {
		if _, _, err := net.SplitHostPort(host); err != nil {
			host = net.JoinHostPort(host, port)
		}
		where.addresses = append(where.addresses, host)
	}
	return where, nil
}

// open returns a pool that reuses no connection, because a session that has failed may be in a transaction or on a
// former primary.
func (t target) open(timeout time.Duration) *sql.DB {
	t.config = t.config.Clone()
	t.config.ReadTimeout, t.config.WriteTimeout = timeout, timeout
	db := sql.OpenDB(t)
	db.SetMaxIdleConns(0)
	return db
}

func (target) Driver() driver.Driver { return mysql.MySQLDriver{} }

func (t target) Connect(ctx context.Context) (driver.Conn, error) {
	failed := errors.New("no host accepts writes")
	for _, address := range t.addresses {
		conn, err := t.connectTo(ctx, address)
		if err == nil {
			return conn, nil
		}
		failed = fmt.Errorf("%w; %s: %w", failed, address, err)
	}
	return nil, failed
}

func (t target) connectTo(ctx context.Context, address string) (driver.Conn, error) {
	c := t.config.Clone()
	c.Addr = address
	connector, err := mysql.NewConnector(c)
	if err != nil {
		return nil, err
	}
	conn, err := connector.Connect(ctx)
	if err != nil {
		return nil, err
	}
	if err := checkWritable(ctx, conn); err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	return conn, nil
}

func checkWritable(ctx context.Context, conn driver.Conn) error {
	queryer, ok := conn.(driver.QueryerContext)
	if !ok {
		return errors.ErrUnsupported
	}
	rows, err := queryer.QueryContext(ctx, "SELECT @@read_only", nil)
	if err != nil {
		return err
	}
	row := make([]driver.Value, 1)
	if err := errors.Join(rows.Next(row), rows.Close()); err != nil || row[0] == int64(0) {
		return err
	}
	return errors.New("the server is read-only")
}

// awaitPrimary waits for a connection, because kube-proxy takes a moment to route to a pod that has become Ready.
func awaitPrimary(ctx context.Context, db *sql.DB) error {
	for deadline := time.Now().Add(time.Minute); ; pause(ctx, retryPause) {
		if err := db.PingContext(ctx); err == nil || time.Now().After(deadline) {
			return err
		}
	}
}

func pause(ctx context.Context, duration time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(duration):
	}
}
