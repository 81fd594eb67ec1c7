// SPDX-License-Identifier: Apache-2.0

package mycnf

import "strings"

const keyCharset, keyCollation = "character_set_server", "collation_server"

// CollationFlags returns the options for the server's character set and collation. Builds of MySQL differ in their
// default, so byDefault replaces it, unless that is empty.
func CollationFlags(s Settings, byDefault string) []string {
	charset, _ := Value(s.Config, keyCharset)
	collation, _ := Value(s.Config, keyCollation)
	if charset == "" {
		// mysqld does not start with a collation of another character set than its default.
		if charset, _, _ = strings.Cut(collation, "_"); charset == "" {
			charset = byDefault
		}
	}
	var out []option
	for _, o := range []option{{keyCharset, charset}, {keyCollation, collation}} {
		if o.value != "" {
			out = append(out, o)
		}
	}
	return formatFlags(out)
}
