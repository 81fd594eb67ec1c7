// SPDX-License-Identifier: Apache-2.0

package hosts_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/keelson-dev/mysql-operator/internal/instance/hosts"
)

const kubelets = "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n10.0.0.1\tc-0.c-instances.ns.svc.cluster.local\tc-0\n"

func host(instance string) string { return instance + ".c-instances.ns.svc" }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// lines returns the entries of the file, without comments and empty lines.
func lines(t *testing.T, path string) []string {
	t.Helper()
	text, err := os.ReadFile(path)
	must(t, err)
	var out []string
	for line := range strings.Lines(string(text)) {
		if line = strings.TrimSpace(line); line != "" && !strings.HasPrefix(line, "#") {
			out = append(out, line)
		}
	}
	return out
}

func TestBookOverwritesMountedFileInPlace(t *testing.T) {
	path := filepath.Join(t.TempDir(), "hosts")
	must(t, os.WriteFile(path, []byte(kubelets), 0o644))
	mounted, err := os.Stat(path)
	must(t, err)
	own := lines(t, path)
	b, err := hosts.Open(path, host)
	must(t, err)
	wants := func(what string, more ...string) {
		t.Helper()
		if diff := cmp.Diff(slices.Concat(own, more), lines(t, path)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", what, diff)
		}
	}
	wants("no addresses yet")
	must(t, b.Update(map[string]string{"c-1": "10.0.0.2", "c-2": "fd00::3", "c-3": "", "c-4": "nowhere\n10.0.0.9 c-0"}))
	wants("invalid addresses are ignored", "10.0.0.2\tc-1.c-instances.ns.svc", "fd00::3\tc-2.c-instances.ns.svc")
	must(t, b.Update(map[string]string{"c-1": "10.0.0.7"}))
	must(t, b.Forget("c-1", "10.0.0.2")) // an outdated address
	must(t, b.Forget("c-2", "fd00::3"))
	wants("shorter content leaves no remainder", "10.0.0.7\tc-1.c-instances.ns.svc")
	if b.Address("c-1") != "10.0.0.7" || b.Address("c-2") != "" {
		t.Errorf("c-1 is at %q and c-2 at %q", b.Address("c-1"), b.Address("c-2"))
	}
	must(t, b.Forget("c-2", "")) // DNS fails too
	wants("the dropped address is restored", "10.0.0.7\tc-1.c-instances.ns.svc", "fd00::3\tc-2.c-instances.ns.svc")
	if now, err := os.Stat(path); err != nil || !os.SameFile(mounted, now) {
		t.Errorf("the file was replaced, so the container's mount is stale: %v", err)
	}
	if _, err := hosts.Open(path, host); err != nil {
		t.Fatal(err)
	}
	wants("a new manager drops the old entries")
}

// The file may be missing, or the pod's containers may run as different users. Neither may prevent the instance from
// starting.
func TestBookWorksWithoutUsableFile(t *testing.T) {
	for name, path := range map[string]string{"missing": filepath.Join(t.TempDir(), "hosts"), "unreadable": t.TempDir(), "read-only": "/proc/version"} {
		b, err := hosts.Open(path, host)
		if (err == nil) != (name == "missing") {
			t.Errorf("%s: Open() = %v", name, err)
		}
		must(t, b.Update(map[string]string{"c-1": "10.0.0.2"}))
		if b.Address("c-1") != "10.0.0.2" {
			t.Errorf("%s: the address was not kept", name)
		}
	}
}
