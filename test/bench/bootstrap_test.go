// SPDX-License-Identifier: Apache-2.0

//go:build bench

package bench

import (
	"fmt"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/test/load/ledger"
)

// TestBootstrap prints the time from apply to Ready for a MySQLCluster with three instances. The baseline is a
// StatefulSet with three pods of the same image, which each initialize a server and do not replicate.
func TestBootstrap(t *testing.T) {
	var bare, keelson []time.Duration
	for range runs { // alternate, so that machine load affects both equally
		bare = append(bare, measure(t, func(t *testing.T, ns string) { plainServers(t, ns, "bare", "") }))
		keelson = append(keelson, measure(t, func(t *testing.T, ns string) { cluster(t, ns, "bench", 3, nil) }))
	}
	fmt.Println(title(t, "Apply to Ready, three instances"))
	fmt.Println("| what | fastest | median | slowest |\n|---|---|---|---|")
	fmt.Println(row("bare StatefulSet, not replicating", bare) + "\n" + row("MySQLCluster, replicating, in sync", keelson))
	fmt.Printf("\nmedian ratio: %.2f\n", ledger.Percentile(keelson, 50).Seconds()/ledger.Percentile(bare, 50).Seconds())
}

// row formats a table row with the minimum, median and maximum.
func row(what string, d []time.Duration) string {
	at := func(p int) time.Duration { return ledger.Percentile(d, p).Round(100 * time.Millisecond) }
	return fmt.Sprintf("| %s | %s | %s | %s |", what, at(0), at(50), at(100))
}

// measure returns how long apply takes in a new namespace, and deletes the namespace before it returns.
func measure(t *testing.T, apply func(t *testing.T, ns string)) time.Duration {
	t.Helper()
	var took time.Duration
	if !t.Run("", func(t *testing.T) {
		ns := namespace(t)
		begin := time.Now()
		apply(t, ns)
		took = time.Since(begin)
	}) {
		t.FailNow()
	}
	return took
}
