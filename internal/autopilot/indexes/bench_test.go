// SPDX-License-Identifier: Apache-2.0

//go:build bench

package indexes

import (
	"flag"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/index"
	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
	"github.com/keelson-dev/mysql-operator/internal/mysql/resultset"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/testing/legacy"
)

var debian = flag.String("debian", "", "the directory with Debian's WordPress")

func TestAdviceBenchmark(t *testing.T) {
	t.Run("sysbench", func(t *testing.T) {
		w := startWorld(t)
		w.Exec(t, "CREATE DATABASE shop")
		w.Sysbench(t, 20, "prepare")
		w.benchmark(t, "shop", func() {
			for _, script := range []string{"oltp_read_write", "select_random_points", "select_random_ranges"} {
				must(t, exec.CommandContext(t.Context(), "sysbench", script, "--mysql-socket="+w.Socket, "--mysql-user=root", "--mysql-db=shop",
					"--tables=4", "--table-size=22000", "--events=100", "--time=0", "--db-ps-mode=disable", "--rand-type=uniform", "run").Run())
			}
		})
	})
	t.Run("WordPress", func(t *testing.T) {
		w := startWorld(t)
		site := legacy.Debian(*debian).InstallWordPress(t, w.Server)
		w.Exec(t, `USE wordpress; SET sql_mode = '';
			INSERT INTO wp_users (ID, user_login, user_nicename, user_email) SELECT 100 + i, CONCAT('u', i), CONCAT('u', i), i`+series(2000)+`
			INSERT INTO wp_usermeta (user_id, meta_key, meta_value) SELECT 101 + i % 2000, CONCAT('key', i DIV 2000), i`+series(10000)+`
			INSERT INTO wp_posts (ID, post_author, post_date, post_date_gmt, post_title, post_name, post_type, comment_count)
			SELECT 100 + i, 101 + i % 50, '2020-01-01' + INTERVAL i HOUR, '2020-01-01' + INTERVAL i HOUR, i, CONCAT('p', i),
				IF(i % 1000 = 0, 'page', 'post'), 2`+series(10000)+`
			INSERT INTO wp_postmeta (post_id, meta_key, meta_value) SELECT 101 + i % 10000, CONCAT('key', i DIV 10000), i`+series(30000)+`
			INSERT INTO wp_comments (comment_post_ID, comment_date_gmt, comment_content)
			SELECT 101 + i % 10000, '2022-01-01' + INTERVAL i MINUTE, i`+series(20000)+`
			INSERT INTO wp_terms (term_id, name, slug) SELECT i + 100, i, CONCAT('t', i)`+series(500)+`
			INSERT INTO wp_term_taxonomy (term_taxonomy_id, term_id, taxonomy, count) SELECT 100 + i, 100 + i, 'post_tag', 20`+series(500)+`
			INSERT INTO wp_term_relationships (object_id, term_taxonomy_id) SELECT 100 + i, 101 + i % 500`+series(10000))
		w.benchmark(t, "wordpress", func() {
			for i := range minCalls {
				site.LogIn(t)
				site.Publish(t, fmt.Sprint("News ", i))
				site.Visit(t, "/", fmt.Sprint("/?p=", 500+i), fmt.Sprint("/?tag=t", 1+i), fmt.Sprint("/?author=", 101+i), "/?m=202003", "/?feed=rss2")
			}
		})
	})
}

// benchmark keeps unique indexes, which are constraints.
func (w world) benchmark(t *testing.T, database string, application func()) {
	t.Helper()
	ctx, request := t.Context(), task.Indexes{Databases: []string{database}}
	var originals []index.Proven
	x := index.Proven{Database: database}
	must(t, resultset.Each(ctx, w.DB, "SELECT DISTINCT TABLE_NAME, INDEX_NAME FROM information_schema.STATISTICS WHERE NON_UNIQUE AND TABLE_SCHEMA = "+
		literal(database), []any{&x.Table, &x.Name}, func() { originals = append(originals, x) }))
	alter := func(visibility string, wanted func(string) bool) {
		for _, x := range originals {
			if wanted(identifier.Quote(x.Database, x.Table, x.Name)) {
				w.Exec(t, "SET sql_mode = '';"+x.On().Alter(x.Name, visibility))
			}
		}
	}
	// Every index is offered for a drop, which is stricter than the rules that select them.
	var all []string
	alter(invisible, func(name string) bool { all = append(all, name); return true })
	w.Exec(t, "TRUNCATE performance_schema.events_statements_summary_by_digest")
	application()
	workload, err := ReadWorkload(ctx, w.instances())
	must(t, err)
	measure := func(drops ...string) ([]*probe, []index.Drop) {
		p, err := w.asCopy().open(ctx, request.Databases)
		must(t, err)
		defer p.close()
		must(t, p.load(ctx, workload))
		tested, err := p.testDrops(ctx, drops)
		must(t, err)
		return p.probes, slices.DeleteFunc(tested, func(d index.Drop) bool { return d.NeededBy != "" })
	}
	alter(visible, func(string) bool { return true })
	original, drops := measure(all...)
	alter(invisible, func(name string) bool { return slices.Contains(drops, index.Drop{Index: name}) })
	dropped, _ := measure()
	for _, x := range originals {
		w.Exec(t, "SET sql_mode = '';"+x.Drop())
	}
	none, _ := measure()
	count := 0
	for more := true; more; {
		result, err := w.asCopy().Prove(ctx, request, workload)
		must(t, err)
		t.Log(result.Message)
		for _, x := range result.Proven {
			t.Log(x.Create())
		}
		count, more = count+len(result.Proven), len(result.Proven) > 0
	}
	advised, _ := measure()
	printRows(t, none, advised, original)
	t.Logf("indexes: %d advised, %d original", count, len(originals))
	t.Logf("queries that are more than 20%% worse: %d than with no index, %d than with the original ones", worse(advised, none), worse(advised, original))
	t.Logf("drops: %d pass the proof, and make %d queries worse", len(drops), worse(dropped, original))
}

func worse(after, before []*probe) (n int) {
	for i, p := range before {
		if exceeds(after[i].rows, p.rows) {
			n++
		}
	}
	return n
}

func printRows(t *testing.T, none, advised, original []*probe) {
	t.Helper()
	var saved, possible float64
	t.Log("   calls     none  advised original")
	for i, p := range none {
		saved, possible = saved+p.calls*float64(p.rows-advised[i].rows), possible+p.calls*float64(p.rows-original[i].rows)
		t.Logf("%8.0f %8d %8d %8d  %.150s", p.calls, p.rows, advised[i].rows, original[i].rows, strings.ReplaceAll(p.text, "`", ""))
	}
	if possible <= 0 {
		t.Fatal("the original indexes save nothing")
	}
	t.Logf("saving: %.0f%% of the original one (target: 90%%)", 100*saved/possible)
}
