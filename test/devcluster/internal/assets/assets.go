// SPDX-License-Identifier: Apache-2.0

package assets

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
)

// Builder builds the programs that are missing from the cache.
type Builder struct {
	Root       string    // root of the checkout
	Cache      string    // cache directory
	AptSources string    // directory of apt's configuration, usually /etc/apt
	Progress   io.Writer // receives one line per step and the output of the Go tool
}

// Envtest returns a directory with kube-apiserver, etcd and kubectl, for KUBEBUILDER_ASSETS.
func (b Builder) Envtest(ctx context.Context) (string, error) {
	return b.linked(ctx, "envtest", Pinned, "etcd")
}

// Cluster returns a directory with the programs that every cluster needs. It contains no optional add-ons.
func (b Builder) Cluster(ctx context.Context, k Kubernetes) (string, error) {
	return b.linked(ctx, "cluster", k, requiredPrograms()...)
}

// All returns a directory with the pinned Kubernetes and every other program, including the optional add-ons.
func (b Builder) All(ctx context.Context) (string, error) {
	var names []string
	for _, c := range components() {
		if c.name != kubernetesComponent {
			names = append(names, slices.Sorted(maps.Keys(c.programs))...)
		}
	}
	return b.linked(ctx, "cluster", Pinned, names...)
}

// linked returns a directory of links to the Kubernetes programs and the named programs.
func (b Builder) linked(ctx context.Context, set string, k Kubernetes, names ...string) (string, error) {
	dir, err := b.Kubernetes(ctx, k)
	if err != nil {
		return "", err
	}
	var paths []string
	for _, name := range kubernetesPrograms() {
		paths = append(paths, filepath.Join(dir, name))
	}
	for _, name := range names {
		path, err := b.Program(ctx, name)
		if err != nil {
			return "", err
		}
		paths = append(paths, path)
	}
	sum := sha256.Sum256(fmt.Append(nil, paths))
	target := filepath.Join(b.Cache, set+"-"+hex.EncodeToString(sum[:])[:12])
	return target, linkAll(target, paths)
}

// linkAll creates a link to each of paths in the directory target.
func linkAll(target string, paths []string) error {
	if err := os.MkdirAll(target, 0o755); err != nil {
		return fmt.Errorf("create program directory: %w", err)
	}
	for _, path := range paths {
		if err := os.Symlink(path, filepath.Join(target, filepath.Base(path))); err != nil && !errors.Is(err, fs.ErrExist) {
			return fmt.Errorf("link program: %w", err)
		}
	}
	return nil
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
