// SPDX-License-Identifier: Apache-2.0

package gtid

import (
	"regexp"
	"strings"
)

var (
	ownerThread = regexp.MustCompile(`#\d+`)
	ownedUUID   = regexp.MustCompile(`,?\s*([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})`)
)

// WithoutOwners converts the value of gtid_owned to the text of a set. That value has thread IDs, as in
// "uuid:7#33:8#34#35", and nothing between the last of them and the next UUID.
func WithoutOwners(text string) string {
	return strings.TrimPrefix(ownerThread.ReplaceAllString(ownedUUID.ReplaceAllString(text, ",$1"), ""), ",")
}
