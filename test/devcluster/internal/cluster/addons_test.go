// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/components"
	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/layout"
)

func TestMetricsAPIIsRegisteredOnlyWithItsAddon(t *testing.T) {
	t.Parallel()
	c := layout.Cluster{Name: "a", State: t.TempDir()}
	program := filepath.Join(t.TempDir(), components.AddonMetricsServer)
	err := errors.Join(os.Mkdir(c.Path("bin"), 0o755), writeFiles(map[string]string{c.Path("pki", "ca.crt"): "", program: ""}))
	if err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct {
		name     string
		programs []string
		want     bool
	}{
		{"no add-on", nil, false},
		{"first request", []string{program}, true},
		{"repeated request", []string{program}, true},
		{"later start without a request", nil, true},
	} {
		if err := enableAddons(c, step.programs); err != nil {
			t.Fatalf("%s: %v", step.name, err)
		}
		text, err := renderAddons(c, "pause")
		if err != nil {
			t.Fatalf("%s: %v", step.name, err)
		}
		if got := strings.Contains(text, "\nkind: APIService\n"); got != step.want {
			t.Errorf("%s: the manifests contain an APIService: %t, want %t", step.name, got, step.want)
		}
	}
}
