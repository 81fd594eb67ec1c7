// SPDX-License-Identifier: Apache-2.0

package packages

import (
	"errors"
	"testing"
)

func TestMirrorIn(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		file, text string
		want       string
	}{
		"one line": {file: "sources.list", text: "# deb http://old/debian x main\ndeb http://mirror/debian bookworm main contrib\n", want: "http://mirror/debian"},
		"one line with options": {
			file: "sources.list", text: "deb [arch=amd64 signed-by=/k.gpg] http://mirror/debian/ bookworm main\n", want: "http://mirror/debian/",
		},
		"the archives of security and of others do not count": {
			file: "x.list", text: "deb http://mirror/debian-security bookworm-security main\ndeb http://vendor/apt stable main\n",
		},
		"stanzas": {
			file: "debian.sources", want: "http://mirror/debian",
			text: "Types: deb\nURIs: http://mirror/debian-security\nSuites: bookworm-security\nComponents: main\n\nTypes: deb\n# why\nURIs: http://mirror/debian\nSuites: bookworm bookworm-updates\nComponents: main\n",
		},
		"nothing": {file: "x.list", text: "\n"},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got, ok := mirrorIn(tt.file, tt.text)
			if got != tt.want || ok != (tt.want != "") {
				t.Errorf("mirrorIn() = %q, %t; want %q", got, ok, tt.want)
			}
		})
	}
}

func TestMirrorFailsWithoutDebianSource(t *testing.T) {
	t.Parallel()
	if _, err := Mirror(t.TempDir()); !errors.Is(err, ErrNoMirror) {
		t.Errorf("Mirror() = %v, want ErrNoMirror", err)
	}
}
