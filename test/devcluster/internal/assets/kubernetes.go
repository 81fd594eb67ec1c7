// SPDX-License-Identifier: Apache-2.0

package assets

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/command"
)

// Kubernetes is a source of the Kubernetes programs.
type Kubernetes string

const (
	// Pinned is built from test/devcluster/build/kubernetes. All tests use it.
	Pinned Kubernetes = "pinned"
	// CondaForge is an older release that micromamba downloads, which is much faster than a build.
	CondaForge Kubernetes = "conda-forge"
)

const condaVersion = "1.34.3"

// ErrNoMicromamba means that CondaForge was requested on a machine without micromamba.
var ErrNoMicromamba = errors.New("micromamba is not installed: install it (https://mamba.readthedocs.io), " +
	"or build Kubernetes from source with KUBERNETES=" + string(Pinned))

// Kubernetes returns a directory with the Kubernetes programs, and builds or installs them if they are missing.
func (b Builder) Kubernetes(ctx context.Context, k Kubernetes) (string, error) {
	switch k {
	case Pinned:
		path, err := b.Program(ctx, kubernetesComponent)
		return filepath.Dir(path), err
	case CondaForge:
		prefix := filepath.Join(b.Cache, "components", "conda-kubernetes-"+condaVersion)
		if err := b.createOnce("conda-kubernetes", prefix, func() error { return b.install(ctx, prefix) }); err != nil {
			return "", fmt.Errorf("install Kubernetes from conda-forge: %w", err)
		}
		return filepath.Join(prefix, "bin"), nil
	}
	return "", fmt.Errorf("unknown source of Kubernetes %q: use %s or %s", k, Pinned, CondaForge)
}

// Fastest returns the source that is available soonest: Pinned if it is already built, otherwise CondaForge if it can
// be installed, otherwise Pinned. It installs CondaForge to find out.
func (b Builder) Fastest(ctx context.Context) Kubernetes {
	if _, path, err := b.locate(kubernetesComponent); err == nil && exists(path) {
		return Pinned
	}
	if _, err := b.Kubernetes(ctx, CondaForge); err != nil {
		_, _ = fmt.Fprintf(b.Progress, "falling back to the pinned Kubernetes: %v\n", err)
		return Pinned
	}
	return CondaForge
}

// install creates a conda environment in a work directory and then moves it to prefix.
func (b Builder) install(ctx context.Context, prefix string) error {
	if _, err := exec.LookPath("micromamba"); err != nil {
		return ErrNoMicromamba
	}
	work := prefix + ".building"
	if err := os.RemoveAll(work); err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(work) }()
	_, _ = fmt.Fprintf(b.Progress, "installing Kubernetes %s from conda-forge (once)\n", condaVersion)
	environment := filepath.Join(work, "environment")
	err := command.Run(ctx, "micromamba", "create", "--yes", "--quiet", "--override-channels", "--channel", "conda-forge",
		"--root-prefix", filepath.Join(work, "mamba"), "--prefix", environment, "--relocate-prefix", prefix,
		"kubernetes-server="+condaVersion, "kubernetes-client="+condaVersion)
	if err != nil {
		return err
	}
	for _, name := range kubernetesPrograms() {
		if !exists(filepath.Join(environment, "bin", name)) {
			return fmt.Errorf("the packages do not contain %s", name)
		}
	}
	return os.Rename(environment, prefix)
}
