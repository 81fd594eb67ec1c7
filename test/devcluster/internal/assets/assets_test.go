// SPDX-License-Identifier: Apache-2.0

package assets

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/packages"
)

func write(t *testing.T, path, text string) {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(text), 0o755)); err != nil {
		t.Fatal(err)
	}
}

// newBuilder returns a Builder whose checkout has two modules: an empty one for Kubernetes, and one for the add-ons
// in which only coredns can be compiled.
func newBuilder(t *testing.T) Builder {
	t.Helper()
	b := Builder{Root: t.TempDir(), Cache: t.TempDir(), Progress: io.Discard}
	build := filepath.Join(b.Root, "test/devcluster/build")
	write(t, filepath.Join(build, "kubernetes/go.mod"), "module example.com/kubernetes\n")
	write(t, filepath.Join(build, "addons/go.mod"), "module example.com/addons\n")
	write(t, filepath.Join(build, "addons/coredns/main.go"), "package main\n\nfunc main() {}\n")
	return b
}

func TestProgramBuildsOnlyWhatIsRequested(t *testing.T) {
	b := newBuilder(t)
	var progress strings.Builder
	b.Progress = &progress
	for range 2 {
		path, err := b.Program(t.Context(), "coredns")
		if err != nil || !exists(path) {
			t.Fatalf("Program(coredns) = %q, %v, want an existing file", path, err)
		}
	}
	if got := strings.Count(progress.String(), "building "); got != 1 {
		t.Errorf("%d builds ran, want 1:\n%s", got, &progress)
	}
	if path, err := b.Program(t.Context(), "metrics-server"); err == nil {
		t.Errorf("Program(metrics-server) = %q, want an error: the module does not contain it", path)
	}
}

func TestProgramIsBuiltWithoutDebian(t *testing.T) {
	b := newBuilder(t)
	b.AptSources = t.TempDir()
	module := filepath.Join(b.Root, "test/devcluster/build/etcd")
	write(t, filepath.Join(module, "go.mod"), "module go.etcd.io/etcd/server/v3\n")
	write(t, filepath.Join(module, "main.go"), "package main\n\nfunc main() {}\n")
	if path, err := b.Program(t.Context(), "etcd"); err != nil || !exists(path) {
		t.Errorf("Program(etcd) = %q, %v, want an existing file", path, err)
	}
	if path, err := b.Program(t.Context(), "busybox"); !errors.Is(err, packages.ErrNoMirror) {
		t.Errorf("Program(busybox) = %q, %v, want ErrNoMirror: it has no source", path, err)
	}
}

func TestFastestChoosesAvailableSource(t *testing.T) {
	// The fake micromamba creates the programs in the directory that follows --prefix.
	installs := `while [ "$1" != --prefix ]; do shift; done; /bin/mkdir -p "$2/bin"; cd "$2/bin"; ` +
		`for name in ` + strings.Join(kubernetesPrograms(), " ") + `; do : > "$name"; done`
	for name, tt := range map[string]struct {
		micromamba string
		built      bool
		want       Kubernetes
	}{
		"micromamba is missing":          {want: Pinned},
		"micromamba installs Kubernetes": {micromamba: installs, want: CondaForge},
		"micromamba fails":               {micromamba: "exit 1", want: Pinned},
		"the packages lack the programs": {micromamba: "exit 0", want: Pinned},
		"the pinned Kubernetes is built": {micromamba: installs, built: true, want: Pinned},
	} {
		t.Run(name, func(t *testing.T) {
			b, bin := newBuilder(t), t.TempDir()
			t.Setenv("PATH", bin)
			if tt.micromamba != "" {
				write(t, filepath.Join(bin, "micromamba"), "#!/bin/sh\n"+tt.micromamba+"\n")
			}
			if tt.built {
				_, path, err := b.locate(kubernetesComponent)
				if err != nil {
					t.Fatal(err)
				}
				write(t, path, "")
			}
			if got := b.Fastest(t.Context()); got != tt.want {
				t.Errorf("Fastest() = %q, want %q", got, tt.want)
			}
		})
	}
}
