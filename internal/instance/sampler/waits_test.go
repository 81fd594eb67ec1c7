// SPDX-License-Identifier: Apache-2.0

package sampler

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
	"github.com/keelson-dev/mysql-operator/internal/mysql/statements"
)

func (f fixture) guardEndsOnlyTheRootBlocker(t *testing.T) {
	root := f.client(t, "app", "BEGIN", "UPDATE small SET v = 7 WHERE id = 1")
	var victims []<-chan error
	for _, statement := range []string{"SELECT v FROM small WHERE id = 1 FOR UPDATE", "ALTER TABLE small COMMENT 'x'", "SELECT 1 FROM small", "SELECT 2 FROM small"} {
		_, result := f.block(t, "app", statement)
		victims = append(victims, result)
	}
	g := signals.Guard{Enforce: true, Users: []string{"app"}, MaxQueryTime: 2 * time.Second, MaxIdleInTransaction: 5 * time.Second}
	if got := killed(f.guard(t, g, func(r signals.Report) bool { return len(r.Kills) > 0 })); !slices.Equal(got, []int64{root.id}) {
		t.Errorf("killed %v, want only %d", got, root.id)
	}
	for _, result := range victims {
		must(t, <-result)
	}
}

func (f fixture) waitsAreClassified(t *testing.T) {
	holder := f.client(t, "other", "BEGIN", "UPDATE small SET v = 7 WHERE id = 1")
	ids := []int64{holder.id}
	for _, statement := range []string{"SELECT SLEEP(600)", "UPDATE small SET v = 8 WHERE id = 1", "ALTER TABLE small COMMENT 'y'"} {
		id, _ := f.block(t, "app", statement)
		ids = append(ids, id)
	}
	worker := f.client(t, "app")
	go func() { _, _ = worker.ExecContext(t.Context(), "DO BENCHMARK(1e11, SHA2('a', 256))") }()
	eventually(t, "each session is in its class", func() bool {
		var got signals.Waits
		must(t, observeWaits(t.Context(), f.manager, &got))
		return got == signals.Waits{CPU: 1, Lock: 2, Other: 1}
	})
	for _, id := range slices.Backward(append(ids, worker.id)) {
		f.server.Query(t, fmt.Sprint("KILL ", id))
	}
}

func (f fixture) onlyMissingIndexesCount(t *testing.T) {
	conn, err := connect(t.Context(), f.manager, time.Minute)
	must(t, err)
	defer func() { _ = conn.Close() }()
	work, columns := statements.NewReader(), strings.Repeat("big.k AS a_column_name_of_the_kind_that_orms_use, ", 11)+"big.id"
	for statement, want := range map[string]string{
		"UPDATE big SET v = 0 WHERE v = -1":           "UPDATE `big` SET `v` = ? WHERE `v` = ?",
		"DELETE FROM big WHERE v = -1":                "DELETE FROM `big` WHERE `v` = ?",
		"SELECT " + columns + " FROM big WHERE v < 0": "SELECT ... FROM `big` WHERE `v` < ?",
		"SELECT COUNT(*) FROM big WHERE v < 0":        "SELECT COUNT ( * ) FROM `big` WHERE `v` < ?",
		"SELECT COUNT(*) FROM big WHERE k < 5000":     "",
		"SELECT SUM(v) FROM big":                      "",
		"UPDATE big SET v = v + 1 WHERE id < 5000":    "",
	} {
		before, err := read(t.Context(), conn, work, "")
		must(t, err)
		f.client(t, "app", statement, "DO 0") // the server records a statement after it has answered
		after, err := read(t.Context(), conn, work, "")
		must(t, err)
		_, usage, _ := after.since(before)
		got := ""
		for _, u := range usage {
			if u.RowsExamined > 1000*max(u.Rows, 1) {
				got = u.Query.Text
			}
		}
		if got != want {
			t.Errorf("%s: the costly statement is %q, want %q", statement, got, want)
		}
	}
}
