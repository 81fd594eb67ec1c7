// SPDX-License-Identifier: Apache-2.0

package copier

import (
	"slices"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/follow/importer/outside"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

func TestRangesCoverEveryKeyOnce(t *testing.T) {
	for _, c := range []struct {
		lowest, highest string
		want            []string
	}{
		{"", "", nil},
		{"7", "7", nil},
		{"-4", "4", []string{"TRUE AND k < -1", "k >= -1 AND k < 2", "k >= 2"}},
		{"18446744073709551614", "18446744073709551615", []string{"TRUE AND k < 18446744073709551615", "k >= 18446744073709551615"}},
	} {
		if got := ranges("k", c.lowest, c.highest, 3); !slices.Equal(got, c.want) {
			t.Errorf("from %q to %q: %q, want %q", c.lowest, c.highest, got, c.want)
		}
	}
}

func TestOnlyDDLOnUnfinishedTablesHarmsASnapshot(t *testing.T) {
	w := &ddlWatch{}
	w.expect([]tables.Part{{Table: tables.Table{Name: tables.Name{Database: "shop", Table: "Orders"}}}})
	for change, want := range map[[2]string]bool{
		{"RENAME TABLE", "orders"}: true, {"DROP DATABASE", ""}: true, {"TRUNCATE TABLE", "cache"}: false, {"CREATE TABLE", "Orders"}: false,
	} {
		if w.replacesRows(outside.Change{Kind: change[0], Object: tables.Name{Database: "shop", Table: change[1]}, DDL: true}) != want {
			t.Errorf("%v: want %t", change, want)
		}
	}
}
