// SPDX-License-Identifier: Apache-2.0

package main

import (
	"testing"
	"testing/fstest"
)

func TestSoftMemoryLimitFollowsCgroup(t *testing.T) {
	for _, test := range []struct {
		file, text string
		want       int64
	}{
		{"memory.max", "1000\n", 800},
		{"memory/memory.limit_in_bytes", "1000\n", 800},
		{"memory.max", "max\n", 0},
		{"cpu.max", "1000\n", 0},
	} {
		got, ok := softMemoryLimit(fstest.MapFS{test.file: {Data: []byte(test.text)}})
		if got != test.want || ok != (test.want > 0) {
			t.Errorf("with %q in %s the limit is %d, %t, want %d", test.text, test.file, got, ok, test.want)
		}
	}
}
