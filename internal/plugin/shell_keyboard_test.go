// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"io"
	"strings"
	"testing"
	"testing/iotest"
)

func TestKeyboardHandlesTextThatArrivesByteByByte(t *testing.T) {
	for typed, want := range map[string]string{
		"'日本\t😀';\r":     "'日本\t😀';\r",
		"'Zo\xeb';\r":    "'Zo" + keysQuit,
		"'\xa0\xa0';\r":  "'" + keysQuit,
		"'\xe6\x97%';\r": "'" + keysQuit,
	} {
		k := &keyboard{terminal: iotest.OneByteReader(strings.NewReader(typed)), clock: stillClock{}, refused: make(chan struct{})}
		if got, err := io.ReadAll(k); err != nil || string(got) != want {
			t.Errorf("%q became %q, %v; want %q", typed, got, err, want)
		}
	}
}
