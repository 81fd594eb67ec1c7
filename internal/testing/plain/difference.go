// SPDX-License-Identifier: Apache-2.0

package plain

import (
	"fmt"
	"strings"
)

// Difference describes the first place where two outputs differ, with the lines before it. It returns "" if they are
// equal.
func Difference(reference, instance string) string {
	if reference == instance {
		return ""
	}
	const before, after, width = 8, 4, 300
	a, b := strings.Split(reference, "\n"), strings.Split(instance, "\n")
	at := 0
	for at < min(len(a), len(b)) && a[at] == b[at] {
		at++
	}
	var out strings.Builder
	fmt.Fprintf(&out, "line %d:\n", at+1)
	for _, part := range []struct {
		label string
		lines []string
	}{{"", a[max(at-before, 0):at]}, {"plain", a[at:min(at+after, len(a))]}, {"instance", b[at:min(at+after, len(b))]}} {
		for _, line := range part.lines {
			fmt.Fprintf(&out, "%8s | %.*s\n", part.label, width, line)
		}
	}
	return out.String()
}
