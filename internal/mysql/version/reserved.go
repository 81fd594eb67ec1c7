// SPDX-License-Identifier: Apache-2.0

package version

import (
	"slices"
	"strings"
)

// ReservedWords returns the words that were reserved after one version and up to another, in upper case. A later
// release may have freed one again.
func ReservedWords(from, to MySQL) (words []string) {
	for release, list := range map[MySQL]string{
		{8, 0, 0}: `CUBE CUME_DIST DENSE_RANK EMPTY EXCEPT FIRST_VALUE FUNCTION GROUPING GROUPS JSON_TABLE LAG LAST_VALUE LEAD
			NTH_VALUE NTILE OF OVER PERCENT_RANK RANK RECURSIVE ROW ROWS ROW_NUMBER SYSTEM WINDOW`,
		{8, 0, 14}: "LATERAL",
		{8, 0, 31}: "INTERSECT",
		{8, 2, 0}:  "PARALLEL",
		{8, 3, 0}:  "QUALIFY",
		{8, 4, 0}:  "MANUAL TABLESAMPLE",
		{9, 2, 0}:  "LIBRARY",
		{9, 4, 0}:  "EXTERNAL",
	} {
		if from.Compare(release) < 0 && to.Compare(release) >= 0 {
			words = append(words, strings.Fields(list)...)
		}
	}
	slices.Sort(words)
	return words
}
