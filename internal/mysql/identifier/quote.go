// SPDX-License-Identifier: Apache-2.0

package identifier

import (
	"strings"
)

// Quote returns a name as an identifier. Several parts make a qualified name, such as a table in a database.
func Quote(parts ...string) string {
	quoted := make([]string, 0, len(parts))
	for _, part := range parts {
		quoted = append(quoted, "`"+strings.ReplaceAll(part, "`", "``")+"`")
	}
	return strings.Join(quoted, ".")
}
