// SPDX-License-Identifier: Apache-2.0

package gtid

import (
	"strings"
)

// WithoutOwners converts the value of gtid_owned to the text of a set. That value has thread IDs, as in
// "uuid:7#33:8#34#35", and nothing between the last of them and the next UUID.
func WithoutOwners(text string) string {
	const width = len("00000000-0000-0000-0000-000000000000")
	parts := strings.Split(text, ":")
	for i, part := range parts {
		number, rest, _ := strings.Cut(part, "#")
		if parts[i] = number; len(rest) > width && strings.Contains(rest, "-") {
			parts[i] += "," + rest[len(rest)-width:]
		}
	}
	return strings.Join(parts, ":")
}
