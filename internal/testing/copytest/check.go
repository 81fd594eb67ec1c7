// SPDX-License-Identifier: Apache-2.0

package copytest

import (
	"cmp"
	"database/sql"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/go-logr/logr"
	"github.com/go-logr/logr/funcr"

	"github.com/keelson-dev/mysql-operator/internal/testing/copytest/compare"
	"github.com/keelson-dev/mysql-operator/internal/testing/copytest/generate"
)

// Copy is the result of a path.
type Copy struct {
	Path string
	DB   *sql.DB
	// Reports are the messages in which the product says what it could not copy exactly. Advice that merely names a
	// table does not belong here.
	Reports []string
}

// tally counts the objects of a path: those that a report names, those of them that do differ, and those that differ
// without a report.
type tally struct{ schemas, objects, reported, confirmed, unreported int }

func (n *tally) String() string {
	return fmt.Sprintf("%d schemas with %d objects; %d reported (%.1f%%), of which %d differ; %d differ without a report",
		n.schemas, n.objects, n.reported, 100*float64(n.reported)/float64(max(1, n.objects)), n.confirmed, n.unreported)
}

// Check fails the test for each difference that the product has not reported.
func (b *Batch) Check(t *testing.T, c Copy) {
	t.Helper()
	b.CheckSchemas(t, c, b.Schemas...)
}

// CheckSchemas is Check for a copy of some schemas.
func (b *Batch) CheckSchemas(t *testing.T, c Copy, copied ...generate.Schema) {
	t.Helper()
	for _, report := range c.Reports {
		t.Logf("reported by the %s: %s", c.Path, report)
	}
	for _, s := range copied {
		b.checkSchema(t, s, c)
	}
}

func (b *Batch) checkSchema(t *testing.T, s generate.Schema, c Copy) {
	t.Helper()
	want, named := b.want[s.Seed], generate.IDs(strings.Join(c.Reports, "\n"))
	reported, confirmed, unreported := map[string]bool{}, map[string]bool{}, map[string]bool{}
	for key := range want {
		if covers(named, key) {
			reported[key.Object] = true
		}
	}
	for _, d := range compare.Differences(want, compare.Read(t, c.DB, s.Database)) {
		if covers(named, d.Key) {
			confirmed[d.Object] = true
			continue
		}
		unreported[d.Object] = true
		t.Errorf("seed %d, %s: %s\n%s", s.Seed, c.Path, d, b.command(s.Seed, 1))
	}
	n := cmp.Or(b.totals[c.Path], &tally{})
	b.totals[c.Path] = &tally{
		n.schemas + 1, n.objects + want.Objects(), n.reported + len(reported), n.confirmed + len(confirmed), n.unreported + len(unreported),
	}
}

// covers reports whether the IDs in the product's reports excuse a difference. A table stands for its columns only if
// none of them is named. Nothing excuses the values that a client wrote, which MySQL can always read and write exactly.
func covers(named []string, key compare.Key) bool {
	object := cmp.Or(generate.IDs(key.Object)...)
	switch {
	case key.Aspect == compare.Values || !slices.Contains(named, object):
		return false
	case slices.ContainsFunc(named, func(id string) bool { return strings.HasPrefix(id, object+"c") }):
		return slices.Contains(named, cmp.Or(generate.IDs(key.Column)...))
	}
	return true
}

// Fail records that a path has failed or stalled, for the first seed that the cause names.
func (b *Batch) Fail(t *testing.T, cause string) {
	t.Helper()
	var seed int
	if _, err := fmt.Sscanf(cmp.Or(generate.IDs(cause)...), "s%d", &seed); err != nil {
		t.Error(cause)
		return
	}
	t.Errorf("seed %d: %s\n%s", seed, cause, b.command(seed, 1))
}

// Warnings returns a logger for a task that adds its warnings to the reports. A status has room for only the first few.
func (c *Copy) Warnings() logr.Logger {
	return funcr.New(func(_, line string) {
		if _, warning, found := strings.Cut(line, `"warning"=`); found {
			c.Reports = append(c.Reports, warning)
		}
	}, funcr.Options{})
}
