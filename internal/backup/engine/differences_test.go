// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/task"
)

func TestFindingNamesExactlyTheRestoredTables(t *testing.T) {
	all := []difference{{causeNumbers, "`a`.`t`", "u:1"}, {causeZone, "`ab`.`z`", "day"}}
	ids := map[string]bool{findingOf(task.Task{}, "t2", all).ID: true}
	for _, test := range []struct {
		object      task.Object
		named, not  string
		differences []difference
	}{
		{task.Object{Database: "A"}, "`a`.`t`", "`z`", all},
		{task.Object{Database: "a"}, "`a`.`t`", "`z`", []difference{{causeNumbers, "`a`.`t`", "u:2"}}},
		{task.Object{Database: "ab", Table: "z"}, "`ab`.`z`", "`t`", all},
		{task.Object{Database: "a", Table: "other"}, "", "may differ", all},
	} {
		got := findingOf(task.Task{Kind: task.KindTables, Tables: &task.Tables{Objects: []task.Object{test.object}}}, "t1", test.differences)
		if !strings.Contains(got.Message, test.named) || strings.Contains(got.Message, test.not) || ids[got.ID] || (got.ID == "") != (test.named == "") {
			t.Errorf("%+v has the finding %+v; earlier IDs: %v", test.object, got, ids)
		}
		ids[got.ID] = true
	}
}
