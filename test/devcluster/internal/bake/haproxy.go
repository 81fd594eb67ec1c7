// SPDX-License-Identifier: Apache-2.0

package bake

import (
	"context"
	"fmt"
	"io/fs"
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
	root, err := unpackDebian(ctx, work, "--reinstall", "haproxy")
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

// withProgram adds an executable file and its parent directories.
func withProgram(entries []image.Entry, name, source string) []image.Entry {
	for dir := path.Dir(name); dir != "."; dir = path.Dir(dir) {
		entries = image.Put(entries, image.Entry{Name: dir, Mode: fs.ModeDir | 0o755})
	}
	return image.Put(entries, image.Entry{Name: name, Mode: 0o755, Source: source})
}
