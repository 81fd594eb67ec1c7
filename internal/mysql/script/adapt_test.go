// SPDX-License-Identifier: Apache-2.0

package script

import (
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
)

func TestAdaptReplacesOnlyTheDefiner(t *testing.T) {
	for _, parts := range [][3]string{
		{"CREATE /* note */ DEFINER=", "`o``ld`@`%`", " VIEW v AS SELECT 'DEFINER=a@b'"},
		{"/*!50001 CREATE ALGORITHM=MERGE */ /*!50013 DEFINER=", "`a`@`b`", "*/ /*!50001 VIEW v AS SELECT 1 */"},
		{"create or replace definer = ", "app@db-1.example.org", " view v as select 1"},
		{"ALTER DEFINER=", `'it\'s'@"%"`, "EVENT e ENABLE"},
		{"CREATE DEFINER=", "CURRENT_USER", "() PROCEDURE p() DO 1"},
	} {
		if got, want := adapt(parts[0]+parts[1]+parts[2], lexer.Mode{}), parts[0]+"CURRENT_USER "+parts[2]; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	for _, other := range []string{"UPDATE t SET definer = 'a'", "REPLACE definer SET definer = 'a'"} {
		if got := adapt(other, lexer.Mode{}); got != other {
			t.Errorf("%q became %q", other, got)
		}
	}
}
