// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"database/sql"
	"flag"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-sql-driver/mysql"
)

const (
	insert = `INSERT INTO requests (request) VALUES (?)`
	atMost = 90 * time.Minute
)

type application struct {
	db                *sql.DB
	clients           int
	pause, work, long time.Duration
	numbers           atomic.Int64
}

func main() {
	var a application
	host := flag.String("host", "", "host to write to")
	port := flag.String("port", "3306", "port to write to")
	secret := flag.String("secret", "/app", "directory with the application's Secret")
	until := flag.String("until", "/tmp/stop", "stop when this file exists")
	flag.IntVar(&a.clients, "clients", 16, "number of clients")
	flag.DurationVar(&a.pause, "pause", 30*time.Millisecond, "mean pause between two requests of a client")
	flag.DurationVar(&a.work, "work", 90*time.Millisecond, "length of a transaction")
	flag.DurationVar(&a.long, "long", 0, "length of every tenth transaction, if that is longer than -work")
	flag.Parse()
	err := a.open(net.JoinHostPort(*host, *port), *secret)
	if err == nil {
		err = a.run(*until)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "requests:", err)
		os.Exit(1)
	}
}

func (a *application) open(address, secret string) error {
	dsn, err := os.ReadFile(filepath.Clean(secret + "/go-dsn"))
	if err != nil {
		return fmt.Errorf("read Secret: %w", err)
	}
	c, err := mysql.ParseDSN(string(dsn))
	if err != nil {
		return fmt.Errorf("read Secret: %w", err)
	}
	c.Addr, c.Timeout, c.ReadTimeout, c.Logger = address, 5*time.Second, 30*time.Second, &mysql.NopLogger{}
	connector, err := mysql.NewConnector(c)
	if err != nil {
		return fmt.Errorf("configure: %w", err)
	}
	a.db = sql.OpenDB(connector)
	a.db.SetMaxIdleConns(a.clients)
	return nil
}

func (a *application) run(until string) error {
	ctx, stop := context.WithTimeout(context.Background(), atMost)
	defer stop()
	if _, err := a.db.ExecContext(ctx, `CREATE TABLE IF NOT EXISTS requests (id SERIAL PRIMARY KEY, request BIGINT NOT NULL)`); err != nil {
		return fmt.Errorf("create table: %w", err)
	}
	var running sync.WaitGroup
	for range a.clients {
		running.Go(func() {
			for _, err := os.Stat(until); err != nil && ctx.Err() == nil; _, err = os.Stat(until) {
				time.Sleep(rand.N(2*a.pause + 1))
				a.request(ctx)
			}
		})
	}
	running.Wait()
	return nil
}

// request lets a failure take as long as a success, so that the count does not depend on how fast requests fail.
func (a *application) request(ctx context.Context) {
	number, work, began := a.numbers.Add(1), a.work, time.Now()
	if number%10 == 0 {
		work = max(work, a.long)
	}
	err := a.transact(ctx, number, work)
	line := fmt.Sprintf("%d,%d,%d", time.Now().UnixMilli(), number, max(0, time.Since(began)-work).Milliseconds())
	if err == nil {
		fmt.Println(line)
		return
	}
	fmt.Printf("%s %q\n", line, err)
	time.Sleep(work)
}

func (a *application) transact(ctx context.Context, number int64, work time.Duration) error {
	tx, err := a.db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer func() { _ = tx.Rollback() }() // no-op after a commit
	if _, err := tx.ExecContext(ctx, insert, number); err != nil {
		return err
	}
	time.Sleep(work)
	if _, err := tx.ExecContext(ctx, insert, number); err != nil {
		return err
	}
	return tx.Commit()
}
