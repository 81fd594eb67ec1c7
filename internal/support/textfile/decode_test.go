// SPDX-License-Identifier: Apache-2.0

package textfile

import "testing"

func TestDecodeRemovesOnlyByteOrderMarks(t *testing.T) {
	for content, want := range map[string]string{
		"":                           "",
		"a\xff\r\n":                  "a\xff\r\n",
		"\uFEFFa\n\uFEFFb":           "a\nb",
		"\xff\xfea\x00\xff\xfeb\x00": "ab",
		"\xfe\xff\x00a":              "a",
	} {
		if got := string(Decode([]byte(content))); got != want {
			t.Errorf("Decode(%q) = %q, want %q", content, got, want)
		}
	}
}
