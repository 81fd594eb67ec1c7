// SPDX-License-Identifier: Apache-2.0

package mycnf

import (
	"strings"
	"testing"
)

func TestCollationFlagsPreferTheSettings(t *testing.T) {
	for want, config := range map[string]map[string]string{
		"--character_set_server=utf8mb4":                              nil,
		"--character_set_server=latin1":                               {keyCharset: "latin1"},
		"--character_set_server=latin1 --collation_server=latin1_bin": {keyCollation: "latin1_bin"},
		"--character_set_server=binary --collation_server=binary":     {keyCollation: "binary"},
	} {
		if got := strings.Join(CollationFlags(Settings{Config: config}, "utf8mb4"), " "); got != want {
			t.Errorf("%v: got %q, want %q", config, got, want)
		}
	}
}
