// SPDX-License-Identifier: Apache-2.0

package textfile

import (
	"bytes"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Decode converts UTF-16 with a byte-order mark to UTF-8, and removes all such marks. A chain that was concatenated
// from several files has one before each certificate, which a PEM parser would skip without an error.
func Decode(content []byte) []byte {
	if text, _, err := transform.Bytes(unicode.BOMOverride(transform.Nop), content); err == nil {
		content = text
	}
	return bytes.ReplaceAll(content, []byte("\uFEFF"), nil)
}
