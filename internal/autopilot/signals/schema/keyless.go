// SPDX-License-Identifier: Apache-2.0

package schema

import (
	"cmp"
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
)

const (
	// minKeylessRows is the size from which a table without a key is reported. Scanning a smaller one is fast, and
	// schema migration tools keep such tables.
	minKeylessRows = 5_000
	maxKeyless     = 20
)

// LargestKeyless returns the tables that are worth a report, largest first and each once.
func LargestKeyless(tables []signals.KeylessTable) (largest []signals.KeylessTable) {
	sorted := slices.SortedFunc(slices.Values(tables), func(a, b signals.KeylessTable) int {
		return cmp.Or(cmp.Compare(b.Rows, a.Rows), cmp.Compare(a.Schema, b.Schema), cmp.Compare(a.Table, b.Table))
	})
	for _, t := range sorted {
		if t.Rows < minKeylessRows || len(largest) == maxKeyless {
			break
		}
		if !slices.ContainsFunc(largest, func(l signals.KeylessTable) bool { return l.Schema == t.Schema && l.Table == t.Table }) {
			largest = append(largest, t)
		}
	}
	return largest
}
