// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/keelson-dev/mysql-operator/test/load/ledger"
)

func main() {
	var how options
	hosts := flag.String("host", "", "hosts to write to, separated by commas")
	address := flag.String("address", "", "address of the host, if its name resolves only in a pod")
	source := flag.String("source", "", "HOST:PORT of the source of an import or of another site, which is tried before the hosts")
	app := flag.String("app", "/app", "directory with the application's Secret")
	flag.StringVar(&how.until, "until", "/tmp/stop", "stop when this file exists")
	flag.IntVar(&how.writers, "writers", 4, "number of concurrent sessions")
	flag.DurationVar(&how.pause, "pause", 0, "how long a session waits after each write")
	flag.DurationVar(&how.atMost, "at-most", time.Hour, "stop after this time")
	flag.StringVar(&how.table, "table", "ledger", "table to write to; concurrent loads need different tables")
	flag.BoolVar(&how.rowsOnly, "rows-only", false, "commit only single rows")
	flag.BoolVar(&how.pinned, "pinned", false, "keep each session at one host, so that two hosts that accept writes both get some")
	flag.Parse()
	if err := run(target{names: strings.Split(*hosts, ","), address: *address, source: *source, app: *app}, how); err != nil {
		fmt.Fprintln(os.Stderr, "load:", err)
		os.Exit(1)
	}
}

// options control the amount and duration of the load.
type options struct {
	until, table     string
	writers          int
	pause, atMost    time.Duration
	rowsOnly, pinned bool
}

func run(where target, how options) error {
	hosts, err := open(where)
	if err != nil {
		return err
	}
	ctx := context.Background()
	var kinds []object
	if err := retry(ctx, func() (err error) { kinds, err = prepare(ctx, hosts, how.table); return err }); err != nil {
		return fmt.Errorf("create table: %w", err)
	}
	writing, stop := context.WithTimeout(ctx, how.atMost)
	var l ledger.Ledger
	go func() {
		defer stop()
		publishProgress(writing, how.until, &l)
	}()
	var sessions sync.WaitGroup
	all := clients(how, kinds)
	for n, w := range all {
		sessions.Go(func() { w.write(writing, hostsOf(n, hosts, where, how), &l) })
	}
	sessions.Wait()
	if err := retry(ctx, func() error { return finish(ctx, hosts, &l, all) }); err != nil {
		return fmt.Errorf("verify tables and accounts: %w", err)
	}
	var found ledger.Found
	if err := retry(ctx, func() (err error) { found, err = rows(ctx, hosts, how.table); return err }); err != nil {
		return fmt.Errorf("verify rows: %w", err)
	}
	marks, err := readMarks(how.until + ".marks")
	if err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(l.Report(found, marks...))
}

// hostsOf returns the hosts that a session tries, in order.
func hostsOf(session int, hosts []*sql.DB, where target, how options) []*sql.DB {
	switch first := session % len(hosts); {
	case how.pinned:
		return hosts[first : first+1]
	case where.source != "": // the other hosts may not exist yet
		return hosts
	default:
		return slices.Concat(hosts[first:], hosts[:first])
	}
}

// readMarks reads a file with one Unix time in nanoseconds per line. A missing file means that there are no marks.
func readMarks(file string) ([]time.Time, error) {
	text, err := os.ReadFile(file)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, fmt.Errorf("read marks: %w", err)
	}
	var marks []time.Time
	for line := range strings.FieldsSeq(string(text)) {
		n, err := strconv.ParseInt(line, 10, 64)
		if err != nil {
			return nil, fmt.Errorf("read marks: %w", err)
		}
		marks = append(marks, time.Unix(0, n))
	}
	return marks, nil
}

// publishProgress keeps the number of acknowledged writes in the file <until>.acknowledged, and returns when the file
// until exists.
func publishProgress(ctx context.Context, until string, l *ledger.Ledger) {
	progress := until + ".acknowledged"
	for ctx.Err() == nil {
		if _, err := os.Stat(until); err == nil {
			return
		}
		// Rename, so that a reader never sees a partial number.
		if err := os.WriteFile(progress+".new", []byte(strconv.Itoa(l.Acknowledged())), 0o644); err == nil {
			_ = os.Rename(progress+".new", progress) // retried in the next iteration
		}
		time.Sleep(50 * time.Millisecond)
	}
}

// primary returns the writable host, which is the only one that is certain to have every row.
func primary(ctx context.Context, hosts []*sql.DB) (*sql.DB, error) {
	failed := errors.New("no host accepts writes")
	for _, db := range hosts {
		err := writable(ctx, db)
		if err == nil {
			return db, nil
		}
		failed = errors.Join(failed, err)
	}
	return nil, failed
}

// writable returns an error unless the server accepts writes. A connection to a read-only server is discarded, because
// only a new connection can reach the server that the name points to later.
func writable(ctx context.Context, db *sql.DB) error {
	conn, err := db.Conn(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }() // back to the pool
	var closed bool
	var server string
	if err := conn.QueryRowContext(ctx, `SELECT @@read_only, @@hostname`).Scan(&closed, &server); err != nil || !closed {
		return err
	}
	_ = conn.Raw(func(any) error { return driver.ErrBadConn })
	return fmt.Errorf("%s is read-only", server)
}

// prepare recreates the table, because an earlier run used the same write numbers. It returns the kinds of objects that
// clients may create.
func prepare(ctx context.Context, hosts []*sql.DB, table string) ([]object, error) {
	db, err := primary(ctx, hosts)
	if err != nil {
		return nil, err
	}
	for _, statement := range []string{
		`DROP TABLE IF EXISTS ` + table,
		// The copy column allows duplicates. Without it, the primary key would hide an insert that was applied twice.
		`CREATE TABLE ` + table + ` (id BIGINT, part INT, parts INT NOT NULL, copy BIGINT UNSIGNED /*!80013 DEFAULT (UUID_SHORT()) */, PRIMARY KEY (id, part, copy))`,
	} {
		if _, err := db.ExecContext(ctx, statement); err != nil {
			return nil, err
		}
	}
	return kinds(ctx, db)
}

// rows reads the table.
func rows(ctx context.Context, hosts []*sql.DB, table string) (found ledger.Found, err error) {
	db, err := primary(ctx, hosts)
	if err != nil {
		return found, err
	}
	rows, err := db.QueryContext(ctx, `SELECT id, part, parts FROM `+table+` ORDER BY id, part`)
	if err != nil {
		return found, err
	}
	defer func() { _ = rows.Close() }() // errors are returned by Err
	for rows.Next() {
		var r ledger.Row
		if err := rows.Scan(&r.ID, &r.Part, &r.Parts); err != nil {
			return found, err
		}
		found.Add(r)
	}
	return found, rows.Err()
}

// retry calls try until it succeeds, for at most two minutes.
func retry(ctx context.Context, try func() error) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	for {
		err := try()
		if err == nil || ctx.Err() != nil {
			return err
		}
		time.Sleep(200 * time.Millisecond)
	}
}
