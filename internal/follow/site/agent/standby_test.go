// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"slices"
	"strings"
	"testing"
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/repository"
	"github.com/keelson-dev/mysql-operator/internal/follow/feed"
	"github.com/keelson-dev/mysql-operator/internal/follow/site"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/source"
	"github.com/keelson-dev/mysql-operator/internal/testing/largestore"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

// standby is a server that several agents read in turn.
type standby struct {
	*mysqld.Server
	cluster *task.Cluster
}

func TestStandby(t *testing.T) {
	var s standby
	s.Server, s.cluster = startPrimary(t)
	s.Query(t, `CREATE DATABASE d; CREATE TABLE d.t (id SERIAL); CREATE USER app; GRANT ALL ON d.* TO app`)
	t.Run("CountsOnlyProvenNoOps", s.countsOnlyProvenNoOps)
	t.Run("FindsLeftovers", s.findsLeftovers)
	t.Run("FindsItsArchiveOrRefuses", s.findsItsArchiveOrRefuses)
}

func (s standby) executed(t *testing.T) gtid.Set {
	t.Helper()
	return gtid.MustParse(s.Query(t, `SELECT REPLACE(@@gtid_executed, '\n', '')`))
}

// newAgent also returns the request of a site that has just closed.
func (s standby) newAgent(t *testing.T, role mysqlv1.SiteRole) (*Agent, site.Request) {
	t.Helper()
	client, err := source.New(*s.cluster, "west")
	must(t, err)
	a := &Agent{primary: source.Tracker{Client: client, Open: source.OpenPool}, rerouted: make(chan struct{})}
	t.Cleanup(a.primary.Close)
	a.Task.Cluster, a.Task.Timeline.ID, a.Task.Site = s.cluster, "west", &task.Site{Peer: "east"}
	a.feed, err = feed.New(feed.Config{Source: feed.Source{Session: a.openBinlogs}})
	must(t, err)
	return a, site.Request{
		Primary: "db-0", Incarnations: []string{s.Query(t, "SELECT LEFT(@@server_uuid, 8)")},
		State: site.State{Name: "west", Timeline: "west", Role: role, Closed: new(s.executed(t))},
	}
}

func (s standby) countsOnlyProvenNoOps(t *testing.T) {
	for _, xid := range []string{"'a'", "'b'"} {
		s.Query(t, "XA START "+xid+"; INSERT INTO d.t VALUES (); XA END "+xid+"; XA PREPARE "+xid)
	}
	s.Query(t, "SET GLOBAL super_read_only = ON")
	a, r := s.newAgent(t, mysqlv1.SiteStandby)
	for _, c := range []struct {
		user, statement string
		noOp            bool
	}{
		{"root", "FLUSH OPTIMIZER_COSTS", true},
		{"app", "XA COMMIT 'a'", false},
		{"app", "XA ROLLBACK 'b'", false},
		{"root", "FLUSH PRIVILEGES; FLUSH BINARY LOGS", true},
		{"root", "SET GLOBAL read_only = OFF; INSERT INTO d.t VALUES ()", false},
		{"root", "CREATE TABLE d.u (id SERIAL)", false},
		{"root", "DELETE FROM d.t; FLUSH BINARY LOGS; PURGE BINARY LOGS BEFORE NOW() + INTERVAL 1 DAY", false},
	} {
		before := s.executed(t)
		if out, err := s.Client(t, c.statement, "--socket="+s.Socket, "--user="+c.user); err != nil {
			t.Fatalf("%s: %s", c.statement, out)
		}
		added := s.executed(t).Subtract(before)
		if got := a.handle(t.Context(), r); !got.Unchecked || got.Obstacle == "" || got.Local.Contains(added) || got.Executed.Contains(added) {
			t.Errorf("%s: before the check of %s, the report is %+v", c.statement, added, got)
		}
		a.examineLocal(t.Context())
		if got := a.handle(t.Context(), r); got.Obstacle != "" || got.Local.Contains(added) != c.noOp || got.Executed.Contains(added) == c.noOp {
			t.Errorf("%s: after the check of %s, the report is %+v", c.statement, added, got)
		}
	}
	s.Query(t, "FLUSH PRIVILEGES")
	if got, err := a.readNoOps(t.Context(), largestore.Set(1, 1)); err != nil || !got.IsEmpty() {
		t.Errorf("a transaction that is in no binlog gives %s (%v)", got, err)
	}
}

func (s standby) findsLeftovers(t *testing.T) {
	prefix := naming.StagingPrefix("east")
	for _, name := range []string{prefix, prefix + "_1_0", prefix + "_mine", naming.StagingDatabases + "notes"} {
		s.Query(t, "CREATE DATABASE "+name)
	}
	a, r := s.newAgent(t, mysqlv1.SiteForcing)
	r.Unfinished = append(a.handle(t.Context(), r).Staged, "keelson_1", "keelson_2")
	s.Query(t, "CREATE INDEX keelson_1 ON d.t (id) INVISIBLE; CREATE DATABASE "+naming.StagingPrefix("west"))
	r.State.Role = mysqlv1.SitePrimary
	a.handle(t.Context(), r)
	a.findLeftovers(t.Context())
	got := site.Leftovers(&mysqlv1.SitesStatus{Unfinished: r.Unfinished}, a.handle(t.Context(), r))
	want := ": staging database `" + prefix + "`, staging database `" + prefix + "_1_0`, unverified index `keelson_1` on `d`.`t`"
	if !strings.HasSuffix(got, want) {
		t.Errorf("got %q, want it to end in %q", got, want)
	}
}

// findsItsArchiveOrRefuses has no state of the other site, and a no-op that the archive lacks.
func (s standby) findsItsArchiveOrRefuses(t *testing.T) {
	east := largestore.NewSite(t, repository.Keys{}, time.Unix(1e9, 0))
	east.Archive(time.Hour, 10*time.Minute)
	reset := mysqld.Dialect(t, "RESET BINARY LOGS AND GTIDS") + "; SET GLOBAL gtid_purged = '" + largestore.Set(1, 2).String() + "'; "
	expect := func(statement, timeline string) {
		t.Helper()
		s.Query(t, reset+statement)
		a, r := s.newAgent(t, mysqlv1.SiteForcing)
		a.archive, r.Delay = east.Repo, time.Hour
		a.handle(t.Context(), r)
		a.searchArchive(t.Context())
		got := a.handle(t.Context(), r)
		if refuses := strings.Contains(got.Problem, "remove spec.sites.delay"); a.route.timeline != timeline || refuses != (timeline == "") {
			t.Errorf("%s: the route is %+v with the problem %q, want the timeline %q", statement, a.route, got.Problem, timeline)
		}
		a.progress.goal = &gtid.Set{} // nothing else is waited for
		drained := []bool{a.handle(t.Context(), r).Drained}
		r.Delay = 0
		if drained = append(drained, a.handle(t.Context(), r).Drained); !slices.Equal(drained, []bool{timeline != "", true}) {
			t.Errorf("%s: with and without the delay, drained is %v", statement, drained)
		}
	}
	expect("FLUSH PRIVILEGES", east.Timeline.ID)
	expect("INSERT INTO d.t VALUES ()", "")
	_, err := east.Repo.EnsureTimeline(t.Context(), plan.Timeline{ID: "restored", Replaces: east.Timeline.ID})
	must(t, err)
	expect("DO 'after a restore'", "")
}
