// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package instancetest

import (
	"context"
	"database/sql"
	"flag"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/testing/plain"
)

// secondAccount opens half of the idle sessions, because one account may not open nine tenths of max_connections.
const secondAccount = "pool"

// pair is an instance with a full buffer pool, and the plain server that it is compared with.
type pair struct {
	*world
	mebibytes int64
	reference *plain.Reference
	// ours and theirs are the idle sessions of the application on the instance and on the plain server.
	ours, theirs []*sql.Conn
}

var plainSizes = flag.String("plain.sizes", "512,1024,4096", "memory limits in MiB at which the shapes run")

func sizesOfShapes(t *testing.T) (mebibytes []int64) {
	t.Helper()
	for field := range strings.SplitSeq(*plainSizes, ",") {
		size, err := strconv.ParseInt(field, 10, 64)
		if err != nil {
			t.Fatalf("-plain.sizes needs numbers of MiB, such as 512,1024: %v", err)
		}
		mebibytes = append(mebibytes, size)
	}
	return mebibytes
}

// startReference starts a plain server with the application's schema and account.
func startReference(t *testing.T) *plain.Reference {
	t.Helper()
	r := plain.StartReference(t, plain.Intended()...)
	r.Query(t, "CREATE SCHEMA app; CREATE USER app; GRANT ALL ON app.* TO app")
	return r
}

func comparedAt(t *testing.T, mebibytes []int64, test func(*pair)) {
	t.Helper()
	atSizes(t, mebibytes, func(w *world, size int64) {
		w.admin("db-0").exec("CREATE USER " + secondAccount + " IDENTIFIED BY " + strconv.Quote(w.owner().password))
		w.admin("db-0").exec("GRANT ALL ON app.* TO " + secondAccount)
		test(&pair{world: w, mebibytes: size, reference: startReference(w.t)})
	})
}

// besideIdleSessions runs work with new idle sessions on both servers, and fails on an OOM kill.
func (p *pair) besideIdleSessions(what string, work func(context.Context)) {
	p.t.Helper()
	p.survives(what, func(ctx context.Context) {
		second := p.owner()
		second.user = secondAccount
		ours, theirs := []*sql.DB{p.open("db-0", p.owner()), p.open("db-0", second)}, plain.Open(p.t, p.reference.Socket, owner, database)
		p.ours, p.theirs = p.idleSessions(ctx, ours...), p.idleSessions(ctx, theirs)
		p.t.Logf("%s: %d idle sessions", what, len(p.ours))
		work(ctx)
		for _, conn := range slices.Concat(p.ours, p.theirs) {
			_ = conn.Close() // the server may have closed it
		}
	})
	p.eventually("the idle sessions have ended", func() bool {
		const count = "SELECT COUNT(*) FROM performance_schema.processlist WHERE DB = 'app'"
		return p.admin("db-0").query(count) == "0" && (&session{w: p.world, db: p.reference.Admin}).query(count) == "0"
	})
}

// idleSessions opens nine tenths of max_connections, each of which uses a temporary table.
func (p *pair) idleSessions(ctx context.Context, accounts ...*sql.DB) (all []*sql.Conn) {
	// At the smallest size, the instance manager has more than the last tenth. Five more remain for it and for the test.
	const wanted = `SELECT LEAST(@@max_connections * 9 DIV 10, ? + @@max_connections - CAST(VARIABLE_VALUE AS SIGNED) - 5)
		FROM performance_schema.global_status WHERE VARIABLE_NAME = 'Threads_connected' UNION SELECT 0 ORDER BY 1 DESC`
	for count := 1; len(all) < count; {
		db := accounts[len(all)%len(accounts)]
		db.SetMaxIdleConns(0)
		conn, err := db.Conn(ctx)
		p.must(err)
		p.t.Cleanup(func() { _ = conn.Close() })
		all = append(all, conn)
		p.must(conn.QueryRowContext(ctx, wanted, len(all)).Scan(&count))
	}
	return all
}
