// SPDX-License-Identifier: Apache-2.0

package copytest

import (
	"flag"
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/testing/copytest/generate"
)

var (
	schemas   = flag.Int("copies.schemas", 3, "the number of generated schemas")
	firstSeed = flag.Int("copies.seed", 0, "the seed of the first generated schema")
	features  = flag.String("copies.features", "all", "the features of generated schemas, such as emoji,ddl or all,-xa")
)

// batchSize is the number of seeds that share servers. A batch ends at a multiple of it, so that a seed gets the same
// server settings when it runs alone.
const batchSize = 50

// Run calls test for each batch of the selected seeds, and logs the totals. group is the value of COPIES that selects
// the calling test in make test-copies.
func Run(t *testing.T, group string, test func(*testing.T, *Batch)) {
	t.Helper()
	selected, err := generate.ParseFeatures(*features)
	if err != nil {
		t.Fatal(err)
	}
	if *schemas < 1 || *firstSeed < 0 {
		t.Fatal("the number of schemas must be positive, and the first seed must not be negative")
	}
	totals := map[string]*tally{}
	for first, end := *firstSeed, *firstSeed+*schemas; first < end; {
		b := &Batch{group: group, first: first, count: min(end-first, batchSize-first%batchSize), features: selected, totals: totals}
		first += b.count
		t.Run(fmt.Sprintf("seeds %d-%d", b.first, first-1), func(t *testing.T) {
			t.Cleanup(func() {
				if t.Failed() {
					t.Logf("a name that begins with s7 belongs to seed 7; repeat this batch with: %s", b.command(b.first, b.count))
				}
			})
			test(t, b)
		})
	}
	for _, path := range slices.Sorted(maps.Keys(totals)) {
		t.Logf("total of %s, %s: %s", group, path, totals[path])
	}
}

func (b *Batch) command(seed, count int) string {
	return fmt.Sprintf("make test-copies COPIES=%s SEED=%d SCHEMAS=%d FEATURES=%s%s", b.group, seed, count, *features, b.variables)
}
