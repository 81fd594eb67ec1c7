// SPDX-License-Identifier: Apache-2.0

package bake

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"

	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/command"
	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/image"
)

// PerconaToolkit returns a test image with the percona-toolkit of this machine's Debian release, Perl and its MySQL
// driver. The toolkit's other dependencies, such as gdb, are omitted. The packages are unpacked in work.
func PerconaToolkit(ctx context.Context, work string) (Files, error) {
	if err := command.Run(ctx, "env", "--chdir", work, "apt-get", "download", "-qq", "percona-toolkit"); err != nil {
		return Files{}, fmt.Errorf("download percona-toolkit (if the package lists are outdated, run apt-get update): %w", err)
	}
	// With an empty status file, apt also downloads the dependencies that this machine has.
	root, err := unpackDebian(ctx, work, "-o", "Dir::State::status=/dev/null", "-o", "Dir::Cache::pkgcache=", "base-files", "libdbd-mysql-perl")
	if err != nil {
		return Files{}, err
	}
	entries, err := image.Tree(root)
	if err != nil {
		return Files{}, err
	}
	entries = slices.DeleteFunc(entries, func(e image.Entry) bool {
		return strings.HasPrefix(e.Name, "usr/share/") && !strings.HasPrefix(e.Name, "usr/share/perl")
	})
	return Files{
		Entries: image.Put(entries, nonrootEntries()...), Arches: []string{runtime.GOARCH}, Compressor: image.Zstd,
		Config: v1.Config{Env: []string{searchPath}},
	}, nil
}

// unpackDebian downloads what `apt-get install` would install with these arguments, unpacks all packages in work, and
// returns the directory of their files.
func unpackDebian(ctx context.Context, work string, arguments ...string) (string, error) {
	if err := os.MkdirAll(filepath.Join(work, "partial"), 0o755); err != nil {
		return "", fmt.Errorf("create download directory: %w", err)
	}
	download := []string{"install", "-y", "-qq", "--download-only", "--no-install-recommends", "-o", "Dir::Cache::archives=" + work}
	if err := command.Run(ctx, "apt-get", append(download, arguments...)...); err != nil {
		return "", fmt.Errorf("download packages (if the package lists are outdated, run apt-get update): %w", err)
	}
	root := filepath.Join(work, "root")
	archives, _ := filepath.Glob(filepath.Join(work, "*.deb")) // the pattern is valid
	for _, archive := range archives {
		if err := command.Run(ctx, "dpkg", "-x", archive, root); err != nil {
			return "", fmt.Errorf("unpack %s: %w", filepath.Base(archive), err)
		}
	}
	return root, nil
}
