// SPDX-License-Identifier: Apache-2.0

package bake

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"

	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/command"
	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/image"
)

const haproxyPath = "usr/sbin/haproxy"

// libraryPath matches the path in a line of ldd's output.
var libraryPath = regexp.MustCompile(`(/\S+) \(0x`)

// HAProxy returns the router's test image: the haproxy of this machine's Debian release and its shared libraries. The
// packages are unpacked in work and not installed, because that would start the service.
func HAProxy(ctx context.Context, work string) (Files, error) {
	root, err := unpackHAProxy(ctx, work)
	if err != nil {
		return Files{}, err
	}
	directories, _ := filepath.Glob(filepath.Join(root, "usr/lib/*-linux-gnu")) // the pattern is valid
	binary := filepath.Join(root, haproxyPath)
	libraries, err := command.Output(ctx, "env", "LD_LIBRARY_PATH="+strings.Join(directories, ":"), "ldd", binary)
	if err != nil {
		return Files{}, fmt.Errorf("list the libraries of haproxy: %w", err)
	}
	if strings.Contains(libraries, "not found") {
		return Files{}, fmt.Errorf("a library of haproxy is missing:\n%s", libraries)
	}
	entries := withProgram(nonrootEntries(), haproxyPath, binary)
	for _, match := range libraryPath.FindAllStringSubmatch(libraries, -1) {
		entries = withProgram(entries, strings.TrimPrefix(match[1], root)[1:], match[1])
	}
	return Files{
		Entries: entries, Arches: []string{runtime.GOARCH}, Compressor: image.Zstd,
		// The official image has the same stop signal.
		Config: v1.Config{Env: []string{searchPath}, Entrypoint: []string{"haproxy"}, StopSignal: "SIGUSR1"},
	}, nil
}

// unpackHAProxy unpacks haproxy and those of its dependencies that this machine lacks, and returns the directory.
func unpackHAProxy(ctx context.Context, work string) (string, error) {
	if err := os.MkdirAll(filepath.Join(work, "partial"), 0o755); err != nil {
		return "", fmt.Errorf("create download directory: %w", err)
	}
	err := command.Run(ctx, "apt-get", "install", "-y", "-qq", "--download-only", "--reinstall", "--no-install-recommends",
		"-o", "Dir::Cache::archives="+work, "haproxy")
	if err != nil {
		return "", fmt.Errorf("download haproxy (if the package lists are outdated, run apt-get update): %w", err)
	}
	root := filepath.Join(work, "root")
	archives, _ := filepath.Glob(filepath.Join(work, "*.deb")) // the pattern is valid
	for _, archive := range archives {
		if err := command.Run(ctx, "dpkg", "-x", archive, root); err != nil {
			return "", fmt.Errorf("unpack haproxy: %w", err)
		}
	}
	return root, nil
}

// withProgram adds an executable file and its parent directories.
func withProgram(entries []image.Entry, name, source string) []image.Entry {
	for dir := path.Dir(name); dir != "."; dir = path.Dir(dir) {
		entries = image.Put(entries, image.Entry{Name: dir, Mode: fs.ModeDir | 0o755})
	}
	return image.Put(entries, image.Entry{Name: name, Mode: 0o755, Source: source})
}
