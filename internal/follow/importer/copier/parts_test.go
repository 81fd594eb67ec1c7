// SPDX-License-Identifier: Apache-2.0

package copier

import (
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/follow/importer/outside"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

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
