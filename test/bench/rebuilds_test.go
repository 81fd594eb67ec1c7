// SPDX-License-Identifier: Apache-2.0

//go:build bench

package bench

import (
	"fmt"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/test/framework"
)

// rebuilds runs the Job of examples/schema-change.yaml on the writers' table, again and again. One run for the whole
// measurement would need a table that takes minutes to fill.
type rebuilds struct {
	servers   topology
	job       *framework.SchemaChange
	completed int
}

// newRebuilds adds 290,000 rows to the 10,000 that the writers update.
func newRebuilds(t *testing.T, servers topology) *rebuilds {
	t.Helper()
	var statements strings.Builder
	if _, ours := servers.administered.(keelson); !ours {
		statements.WriteString("SET GLOBAL log_bin_trust_function_creators = ON;") // the Job creates triggers
	}
	for n := 1; n < 30; n++ {
		fmt.Fprintf(&statements, "INSERT INTO app.scores SELECT id + %d, k, c, pad FROM app.scores WHERE id < 10000;", n*10000)
	}
	_, err := servers.sql(t.Context(), servers.source, statements.String())
	must(t, err)
	return &rebuilds{servers: servers}
}

// keepCopying starts the Job unless it is running, and reports whether it is copying rows.
func (r *rebuilds) keepCopying(t *testing.T) bool {
	t.Helper()
	if r.job == nil {
		r.start(t)
		return false
	}
	succeeded, running := r.job.Wait(t.Context(), 0)
	log, err := r.job.Log(t.Context()) // fails until the container has started
	if running != nil {
		return strings.Contains(log, "Copying approximately") && !strings.Contains(log, "Copied rows OK")
	}
	if !succeeded {
		t.Fatalf("the Job has failed (%v):\n%s", err, log)
	}
	r.completed++
	must(t, r.job.Delete(t.Context()))
	r.start(t)
	return false
}

func (r *rebuilds) start(t *testing.T) {
	t.Helper()
	const table, alter = "scores", "ENGINE=InnoDB"
	var err error
	if k, ours := r.servers.administered.(keelson); ours {
		r.job, err = env.StartSchemaChange(t.Context(), k.MySQLCluster, table, alter)
	} else {
		r.job, err = env.StartPlainSchemaChange(t.Context(), r.servers.source, table, alter)
	}
	must(t, err)
}

// cleanUp removes the interrupted Job and its tables. The next row creates the writers' table again.
func (r *rebuilds) cleanUp(t *testing.T) {
	t.Helper()
	log, err := r.job.Log(t.Context())
	t.Logf("%d Jobs were completed, and the last one printed (%v):\n%s", r.completed, err, log[max(len(log)-1500, 0):])
	must(t, r.job.Delete(t.Context()))
	now := settled(t, r.servers.administered)
	_, err = now.sql(t.Context(), now.source, "DROP TABLE IF EXISTS app.scores, app._scores_new, app._scores_old")
	must(t, err)
}
