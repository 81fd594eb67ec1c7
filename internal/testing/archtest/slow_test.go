// SPDX-License-Identifier: Apache-2.0

package archtest

import (
	"bytes"
	"strings"
	"testing"
)

// `make test-slow` looks for the listed tests only in these packages. A test elsewhere would never run.
func TestSlowTestsExist(t *testing.T) {
	var sources []byte
	for _, name := range files(t, "internal/instance/*_test.go", "internal/controller/*_test.go", "internal/follow/importer/*_test.go", "internal/backup/engine/*_test.go") {
		sources = append(sources, read(t, name)...)
	}
	for line := range strings.Lines(string(read(t, "test/slow-tests.txt"))) {
		name, _, _ := strings.Cut(line, "#")
		if name = strings.TrimSpace(name); name != "" && !bytes.Contains(sources, []byte("func "+name+"(")) {
			t.Errorf("%s is not a test under internal/instance, internal/controller, internal/follow/importer or internal/backup/engine", name)
		}
	}
}
