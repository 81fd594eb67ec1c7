// SPDX-License-Identifier: Apache-2.0

package repair

import (
	"cmp"
	"context"
	"regexp"
	"strings"
	"sync/atomic"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/follow/feed"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/check"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/outside"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/content"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

// stagingPrefix begins the names of the databases that exist only during a repair.
const stagingPrefix = "keelson_repair_"

func isStaging(database string) bool { return strings.HasPrefix(database, stagingPrefix) }

// writer changes the cluster while the feed is paused at a point.
type writer struct {
	*Repairer
	point     gtid.Set
	insertion *feed.Insertion
	// broken is true after a failure, because the insertion would send that statement again and again.
	broken  atomic.Bool
	session binlog.Session
}

func (r *Repairer) reach(ctx context.Context, point outside.Point) (w *writer, err error) {
	w = &writer{Repairer: r}
	if w.point, err = r.Reach(ctx, point); err != nil {
		return nil, err
	}
	if w.session, err = w.sessionAfter(ctx); err != nil {
		return nil, err
	}
	if err := w.dropStaging(ctx); err != nil {
		w.endInsertion()
		return nil, err
	}
	return w, nil
}

func (w *writer) close(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	_ = w.dropStaging(ctx) // the next repair drops it, or the comparison of the catalogs
	w.endInsertion()
}

func (w *writer) endInsertion() {
	if w.insertion != nil {
		w.insertion.Close()
	}
}

func (w *writer) dropStaging(ctx context.Context) error {
	databases, err := outside.Column(ctx, w.Primary(), "SHOW DATABASES")
	for _, name := range databases {
		if isStaging(name) && err == nil {
			err = w.exec(ctx, "DROP DATABASE IF EXISTS "+identifier.Quote(name))
		}
	}
	return err
}

// sessionAfter asks the primary for the settings that some SET statements give a session of a copy.
func (w *writer) sessionAfter(ctx context.Context, settings ...string) (s binlog.Session, _ error) {
	const generalCI, unicode9 = 45, 255
	if s.DefaultCollation = unicode9; w.Source.Version.Major == 5 { // it omits its default from SHOW CREATE
		s.DefaultCollation = generalCI
	}
	conn, err := w.Primary().Conn(ctx)
	if err != nil {
		return s, err
	}
	defer tables.Discard(conn)
	if err := tables.Exec(ctx, conn, settings...); err != nil {
		return s, err
	}
	err = conn.QueryRowContext(ctx, `SELECT @@sql_mode, @@time_zone, ID FROM information_schema.COLLATIONS
		WHERE COLLATION_NAME = @@collation_connection`).Scan(&s.SQLMode, &s.TimeZone, &s.Collation)
	return s, err
}

func (w *writer) exec(ctx context.Context, statements ...string) error {
	for _, text := range statements {
		if err := w.define(ctx, w.session, text); err != nil {
			return err
		}
	}
	return nil
}

// define runs DDL. No rows may be on their way.
func (w *writer) define(ctx context.Context, session binlog.Session, text string) error {
	key := session.Database + "\n" + counter.ReplaceAllString(text, "")
	if err := w.refused[key]; err != nil {
		return err
	}
	if w.broken.Swap(false) || w.insertion == nil {
		w.insertion = w.Feed.InsertAt(w.point)
	}
	err := w.send(ctx, binlog.Composed{Session: session, Text: []byte(text)})
	if isRefused(err) && strings.HasPrefix(text, "CREATE") {
		if w.refused == nil {
			w.refused = map[string]error{}
		}
		w.refused[key] = err
	}
	return err
}

var counter = regexp.MustCompile(` AUTO_INCREMENT=\d+`)

// insert is safe for concurrent use.
func (w *writer) insert(ctx context.Context, text []byte, zone string) error {
	if err := w.Obstacle(); err != nil {
		return err
	}
	statement := binlog.Composed{Session: w.session, Text: text, ChangesRows: true}
	statement.TimeZone = cmp.Or(zone, statement.TimeZone)
	return w.send(ctx, statement)
}

func (w *writer) send(ctx context.Context, statement binlog.Composed) error {
	ctx, cancel := context.WithTimeout(ctx, tables.StallTimeout)
	defer cancel()
	err := w.insertion.Send(ctx, statement, w.Await)
	if err != nil {
		w.broken.Store(true)
	}
	return err
}

// create creates an object, or changes a database or a view.
func (w *writer) create(ctx context.Context, o content.Object) error {
	if o.Kind == content.KindDatabase {
		name := identifier.Quote(o.Name.Database)
		return w.exec(ctx, "CREATE DATABASE IF NOT EXISTS "+name, "ALTER DATABASE "+name+" COLLATE "+mysql.Quote(o.Collation))
	}
	for _, p := range o.Programs {
		p, err := w.replicable(ctx, o.Name, p)
		if err != nil {
			return err
		}
		session, err := w.sessionAfter(ctx, p.Session)
		if err != nil {
			return err
		}
		text := w.Convert(p).Create
		if session.Database = o.Name.Database; o.Kind == content.KindView {
			text = strings.Replace(text, "CREATE", "CREATE OR REPLACE", 1)
		}
		if err := w.define(ctx, session, text); err != nil {
			return err
		}
	}
	return nil
}

// replicable keeps a trigger that the primary might accept from stopping the replicas.
func (w *writer) replicable(ctx context.Context, table tables.Name, p tables.Program) (tables.Program, error) {
	if p.Kind != content.KindTrigger || !lexer.ParseMode(p.Session).NoBackslashEscapes {
		return p, nil
	}
	t, err := tables.Describe(ctx, w.Primary(), table)
	p, changed := t.Replicable(p)
	if err != nil || !changed {
		return p, err
	}
	return p, w.accept(check.Difference{
		Object: []string{table.Database, p.Name}, Remedy: "create the trigger without that mode",
		Cause: "the trigger loses NO_BACKSLASH_ESCAPES, with which a replica cannot parse the expressions of its table",
	})
}

// dropStatements returns none for the zero value.
func dropStatements(o content.Object) (statements []string) {
	if o.Kind == content.KindDatabase || o.Kind == content.KindTable {
		return []string{"DROP " + o.Kind + " IF EXISTS " + o.Quoted()}
	}
	for _, p := range o.Programs {
		statements = append(statements, "DROP "+p.Kind+" IF EXISTS "+identifier.Quote(o.Name.Database, p.Name))
	}
	return statements
}
