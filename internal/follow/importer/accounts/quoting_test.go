// SPDX-License-Identifier: Apache-2.0

package accounts

import "testing"

func TestGrantsOfOlderServersAreQuoted(t *testing.T) {
	const want = "GRANT SELECT (`rank`, `a, b)`), INSERT, UPDATE (`a`) ON `shop`.`t (a)` TO `o'neil`@`%`"
	old := Account{User: "o'neil", Host: "%", Grants: []string{"GRANT SELECT (rank, a, b)), INSERT, UPDATE (a) ON `shop`.`t (a)` TO 'o'neil'@'%'", want}}
	for _, got := range old.WithQuotedGrants([]string{"a", "a, b)", "rank"}).Grants {
		if got != want {
			t.Errorf("the grant is %s", got)
		}
	}
}
