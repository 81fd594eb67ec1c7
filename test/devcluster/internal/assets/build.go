// SPDX-License-Identifier: Apache-2.0

package assets

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/filelock"
)

// build returns the path of a program in the cache, and compiles it if it is missing. The other programs of its
// component are not built.
func (b Builder) build(ctx context.Context, name string) (string, error) {
	c, path, err := b.locate(name)
	if err != nil {
		return "", err
	}
	err = b.createOnce(c.name, path, func() error {
		_, _ = fmt.Fprintf(b.Progress, "building %s from source (once per version)\n", name)
		return b.compile(ctx, c, path)
	})
	if err != nil {
		return "", fmt.Errorf("build %s: %w", name, err)
	}
	return path, nil
}

// locate returns the component of a program and the program's path in the cache, whether or not it is built.
func (b Builder) locate(name string) (component, string, error) {
	for _, c := range components() {
		if _, ok := c.programs[name]; ok {
			key, err := hash(b.source(c), c)
			return c, filepath.Join(b.Cache, "components", c.name+"-"+key, name), err
		}
	}
	return component{}, "", fmt.Errorf("no component builds the program %q", name)
}

func (b Builder) source(c component) string {
	return filepath.Join(b.Root, "test/devcluster/build", c.name)
}

// createOnce calls create unless path exists. The lock prevents two processes from doing the same work; create must
// make path appear only when it is complete.
func (b Builder) createOnce(lock, path string, create func() error) error {
	if exists(path) {
		return nil
	}
	if err := os.MkdirAll(b.Cache, 0o755); err != nil {
		return fmt.Errorf("create cache: %w", err)
	}
	unlock, err := filelock.Take(filepath.Join(b.Cache, "."+lock+".lock"))
	if err != nil {
		return err
	}
	defer unlock()
	if exists(path) {
		return nil // Another process created it while this one waited for the lock.
	}
	return create()
}

// compile builds one program in a work directory and then moves it to path.
func (b Builder) compile(ctx context.Context, c component, path string) error {
	dir, name := filepath.Dir(path), filepath.Base(path)
	work := dir + ".building"
	defer func() { _ = os.RemoveAll(work) }()
	built := filepath.Join(work, name)
	cmd := exec.CommandContext(ctx, "go", "build", "-trimpath", "-ldflags", "-s -w"+c.ldflags, "-tags", c.tags, "-o", built, c.programs[name])
	cmd.Dir = b.source(c)
	// Less garbage collection saves the compiler about a sixth of its time.
	cmd.Env = append(os.Environ(), "GOGC=400", "CGO_ENABLED=0", "GOWORK=off", "GOFLAGS=-mod=readonly")
	cmd.Stdout, cmd.Stderr = b.Progress, b.Progress
	if err := cmd.Run(); err != nil {
		return err
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	for _, link := range c.links {
		if err := os.Symlink(name, filepath.Join(dir, link)); err != nil && !errors.Is(err, fs.ErrExist) {
			return err
		}
	}
	return os.Rename(built, path)
}

// hash returns a digest of every input of a component's build.
func hash(source string, c component) (string, error) {
	sum := sha256.New()
	_, _ = fmt.Fprintln(sum, runtime.Version(), runtime.GOOS, runtime.GOARCH, c.tags, c.ldflags, c.programs, c.links)
	err := filepath.WalkDir(source, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		_, _ = fmt.Fprintln(sum, strings.TrimPrefix(path, source), len(text))
		_, _ = sum.Write(text)
		return nil
	})
	if err != nil {
		return "", fmt.Errorf("hash %s: %w", c.name, err)
	}
	return hex.EncodeToString(sum.Sum(nil))[:12], nil
}
