// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"sync"
	"time"

	"github.com/go-sql-driver/mysql"
)

const (
	clients = 16
	work    = 90 * time.Millisecond
	insert  = `INSERT INTO requests VALUES ()`
	atMost  = 20 * time.Minute
)

type application struct {
	db       *sql.DB
	pause    time.Duration
	validate bool
}

func main() {
	var a application
	host := flag.String("host", "", "host to write to")
	until := flag.String("until", "/tmp/stop", "stop when this file exists")
	flag.DurationVar(&a.pause, "pause", 30*time.Millisecond, "mean pause between two requests of a client")
	flag.BoolVar(&a.validate, "validate", false, "ping each connection before using it")
	flag.Parse()
	if err := a.run(*host, *until); err != nil {
		fmt.Fprintln(os.Stderr, "requests:", err)
		os.Exit(1)
	}
}

func open(host string) (*sql.DB, error) {
	dsn, err := os.ReadFile("/app/go-dsn")
	if err != nil {
		return nil, fmt.Errorf("read Secret: %w", err)
	}
	c, err := mysql.ParseDSN(string(dsn))
	if err != nil {
		return nil, fmt.Errorf("read Secret: %w", err)
	}
	c.Addr, c.Timeout, c.ReadTimeout, c.Logger = net.JoinHostPort(host, "3306"), 5*time.Second, 30*time.Second, &mysql.NopLogger{}
	connector, err := mysql.NewConnector(c)
	if err != nil {
		return nil, fmt.Errorf("configure: %w", err)
	}
	db := sql.OpenDB(connector)
	db.SetMaxIdleConns(clients)
	return db, nil
}

func (a *application) run(host, until string) (err error) {
	ctx, stop := context.WithTimeout(context.Background(), atMost)
	defer stop()
	if a.db, err = open(host); err != nil {
		return err
	}
	if _, err := a.db.ExecContext(ctx, `CREATE TABLE IF NOT EXISTS requests (id SERIAL PRIMARY KEY)`); err != nil {
		return fmt.Errorf("create table: %w", err)
	}
	var running sync.WaitGroup
	for range clients {
		running.Go(func() {
			for _, err := os.Stat(until); err != nil && ctx.Err() == nil; _, err = os.Stat(until) {
				time.Sleep(rand.N(2*a.pause + 1))
				report(a.request(ctx))
			}
		})
	}
	running.Wait()
	return nil
}

// report lets a failed request take as long as another, so that the count does not depend on how fast it fails.
func report(err error) {
	if err == nil {
		fmt.Println(time.Now().UnixMilli())
		return
	}
	fmt.Printf("%d %q\n", time.Now().UnixMilli(), err)
	time.Sleep(work)
}

func (a *application) request(ctx context.Context) error {
	if !a.validate {
		return transact(ctx, a.db.BeginTx)
	}
	conn, err := a.validated(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }() // back to the pool
	return transact(ctx, conn.BeginTx)
}

// validated returns a connection that has answered a ping. Every idle connection of the pool may be broken.
func (a *application) validated(ctx context.Context) (*sql.Conn, error) {
	for range clients + 1 {
		conn, err := a.db.Conn(ctx)
		if err != nil || conn.PingContext(ctx) == nil {
			return conn, err
		}
		_ = conn.Raw(func(any) error { return driver.ErrBadConn }) // discards it
	}
	return nil, errors.New("no connection answers a ping")
}

func transact(ctx context.Context, begin func(context.Context, *sql.TxOptions) (*sql.Tx, error)) error {
	tx, err := begin(ctx, nil)
	if err != nil {
		return err
	}
	defer func() { _ = tx.Rollback() }() // no-op after a commit
	if _, err := tx.ExecContext(ctx, insert); err != nil {
		return err
	}
	time.Sleep(work)
	if _, err := tx.ExecContext(ctx, insert); err != nil {
		return err
	}
	return tx.Commit()
}
