// SPDX-License-Identifier: Apache-2.0

package archtest

import (
	"os/exec"
	"strings"
	"testing"
)

func TestDockerContextHasTheEmbeddedFiles(t *testing.T) {
	cmd := exec.CommandContext(t.Context(), "go", "list", "-deps", "-f",
		`{{if and .Module .Module.Main}}{{range .EmbedFiles}}{{$.Dir}}/{{.}}{{"\n"}}{{end}}{{end}}`, "./cmd/manager")
	cmd.Dir = root(t)
	files, err := cmd.Output()
	if err != nil || len(files) == 0 {
		t.Fatalf("found no embedded files: %v", err)
	}
	for file := range strings.Lines(string(files)) {
		if line := "!" + strings.TrimPrefix(file, cmd.Dir+"/"); !strings.Contains(string(read(t, ".dockerignore")), line) {
			t.Errorf(".dockerignore lacks the line %s", line)
		}
	}
}
