// SPDX-License-Identifier: Apache-2.0

package index

import (
	"reflect"
	"strings"
	"testing"
)

func TestAccessesClassifiesColumnsWithEitherQuote(t *testing.T) {
	const query = "/* select#1 */ select `d`.`x`.`id` AS `id` from `d`.`t` `x` where ((`d`.`x`.`a` = <cache>('it\\'s # `d`.`u`')) and " +
		"(`d`.`x`.`b` <=> 1) and (`d`.`x`.`c` >= 1.5) and (`d`.`x`.`e` <> 2)) order by `d`.`x`.`f`"
	want := Access{Table: Table{"d", "t"}, equal: []string{"a", "b"}, ranged: []string{"c"}, sorted: []string{"f"}}
	for _, quote := range []string{"`", `"`} {
		got := Accesses(strings.ReplaceAll(query, "`", quote))
		if len(got) != 1 {
			t.Fatalf("with %s, there are %d accesses", quote, len(got))
		}
		if !reflect.DeepEqual(*got[0], want) {
			t.Errorf("with %s: got %#v, want %#v", quote, *got[0], want)
		}
	}
}
