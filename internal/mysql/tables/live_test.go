// SPDX-License-Identifier: Apache-2.0

package tables

import (
	"fmt"
	"testing"
)

func TestNumberEditsNameEachInexactNumber(t *testing.T) {
	edit := func(path, literal string) string { return fmt.Sprintf(",_utf8mb4 x'%x',%s", path, literal) }
	for document, want := range map[string]string{
		`1.50`: edit("$", "1.50"),
		`{"a": [[], {}, 2.5, {"b\"": 1.50}], "c": null, "d": 2.10}`: edit(`$."a"[3]."b\""`, "1.50") + edit(`$."d"`, "2.10"),
		`[1.50, invalid]`: edit("$[0]", "1.50"),
	} {
		if got := string(numberEdits([]byte(document))); got != want {
			t.Errorf("numberEdits(%s) = %s, want %s", document, got, want)
		}
	}
}
