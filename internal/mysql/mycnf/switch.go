// SPDX-License-Identifier: Apache-2.0

package mycnf

import (
	"slices"
	"strings"
)

// LeavesOn reports whether the user leaves a variable on whose default is on. An option without a value turns it on.
func (s Settings) LeavesOn(key string) bool {
	value, _ := Value(s.Config, key)
	return slices.Contains([]string{"", "ON", "TRUE", "1"}, strings.ToUpper(value))
}
