// SPDX-License-Identifier: Apache-2.0

package mysqlroot

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/command"
	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/filelock"
	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/packages"
)

// Series of MySQL.
const (
	// Series is the series that the Debian tree must contain. Samples and tests are written for it.
	Series = "9.7"
	// SeriesUsage explains a flag that takes a series or a version.
	SeriesUsage = "MySQL " + Series + " from Debian, or 8.4, 8.0 or one of their versions (such as 8.0.32) from conda-forge"
)

// condaRequest matches the series that Debian no longer has, and their versions.
var condaRequest = regexp.MustCompile(`^8\.[04](\.[0-9]+)?$`)

// suite is the only suite of Debian that has MySQL.
const suite = "sid"

// ErrSeries means that a MySQL series is not available: Debian has moved to an untested series, or an unknown one was
// requested.
var ErrSeries = errors.New("no such MySQL series")

// Tree is an unpacked MySQL installation.
type Tree struct {
	Version string // for example 9.7.4
	Root    string // the unpacked tree
	Maker   string // the distribution that built its MySQL
	Bin     string // wrapper scripts for the host
}

// Source configures how a tree is built.
type Source struct {
	Cache      string    // directory of the cache
	Series     string    // see SeriesUsage; empty: Series
	AptSources string    // directory of apt's configuration, usually /etc/apt
	Progress   io.Writer // one line per step
}

// Ensure returns the cached tree of the version, or the newest of the series, and builds one if there is none.
// Concurrent callers wait for one build.
func (s Source) Ensure(ctx context.Context) (Tree, error) {
	base := filepath.Join(s.Cache, "mysql")
	if err := os.MkdirAll(base, 0o755); err != nil {
		return Tree{}, fmt.Errorf("create cache: %w", err)
	}
	unlock, err := filelock.Take(filepath.Join(base, ".lock"))
	if err != nil {
		return Tree{}, err
	}
	defer unlock()
	switch {
	case s.Series == "" || s.Series == Series:
		return s.ensure(ctx, base, Series, s.build)
	case condaRequest.MatchString(s.Series):
		return s.ensure(ctx, base, cmp.Or(defaultVersions()[s.Series], s.Series), s.buildConda)
	}
	return Tree{}, fmt.Errorf("%w: %s; use %s", ErrSeries, s.Series, SeriesUsage)
}

func (s Source) ensure(ctx context.Context, base, series string, build func(ctx context.Context, base string) (Tree, error)) (Tree, error) {
	t, found := newest(base, series)
	if !found {
		var err error
		if t, err = build(ctx, base); err != nil {
			return Tree{}, err
		}
	}
	return t, writeWrappers(t)
}

func (s Source) build(ctx context.Context, base string) (Tree, error) {
	mirror, err := packages.Mirror(s.AptSources)
	if err != nil {
		return Tree{}, err
	}
	work := filepath.Join(base, "building")
	if err := os.RemoveAll(work); err != nil {
		return Tree{}, fmt.Errorf("remove half-built tree: %w", err)
	}
	_, _ = fmt.Fprintln(s.Progress, "building the MySQL tree from Debian "+suite+" (about 90 s, once)")
	if err := command.Run(ctx, "debootstrap", "--variant=minbase", "--include=mysql-server-core,mysql-client-core", suite, work, mirror); err != nil {
		return Tree{}, fmt.Errorf("make MySQL tree: %w", err)
	}
	version, err := installedVersion(work)
	if err != nil {
		return Tree{}, err
	}
	if !strings.HasPrefix(version, Series+".") {
		return Tree{}, fmt.Errorf("%w: Debian has %s, the tests are written for %s; pin the tree of an older machine or move the series in mysqlroot.Series",
			ErrSeries, version, Series)
	}
	if err := strip(work); err != nil {
		return Tree{}, err
	}
	return keep(work, at(base, version))
}

// keep moves a complete tree to its final path.
func keep(work string, t Tree) (Tree, error) {
	if err := os.MkdirAll(filepath.Dir(t.Root), 0o755); err != nil {
		return Tree{}, fmt.Errorf("create cache: %w", err)
	}
	if err := os.Rename(work, t.Root); err != nil {
		return Tree{}, fmt.Errorf("keep MySQL tree: %w", err)
	}
	return t, nil
}

func at(base, version string) Tree {
	dir, maker := filepath.Join(base, version), "Debian"
	if condaRequest.MatchString(version) {
		maker = "conda-forge"
	}
	return Tree{Version: version, Root: filepath.Join(dir, "root"), Maker: maker, Bin: filepath.Join(dir, "mysql-bin")}
}

// newest returns the cached tree of a version, or the newest one of a series.
func newest(base, series string) (Tree, bool) {
	if _, err := os.Stat(at(base, series).Root); err == nil {
		return at(base, series), true
	}
	dirs, _ := filepath.Glob(filepath.Join(base, series+".*", "root"))
	if len(dirs) == 0 {
		return Tree{}, false
	}
	patch := func(dir string) int {
		v := filepath.Base(filepath.Dir(dir))
		n, _ := strconv.Atoi(strings.TrimPrefix(v, series+"."))
		return n
	}
	best := slices.MaxFunc(dirs, func(a, b string) int { return patch(a) - patch(b) })
	return at(base, filepath.Base(filepath.Dir(best))), true
}

// installedVersion reads the upstream version of the server from the tree's own package list: 9.7.4-2 gives 9.7.4.
func installedVersion(root string) (string, error) {
	f, err := os.Open(filepath.Join(root, "var/lib/dpkg/status"))
	if err != nil {
		return "", fmt.Errorf("read package list: %w", err)
	}
	defer func() { _ = f.Close() }()
	version, err := versionOf(f, "mysql-server-core")
	if err != nil {
		return "", fmt.Errorf("read version of MySQL: %w", err)
	}
	return version, nil
}

func versionOf(status io.Reader, name string) (string, error) {
	in := false
	lines := bufio.NewScanner(status)
	for lines.Scan() {
		key, value, _ := strings.Cut(lines.Text(), ": ")
		switch {
		case key == "Package":
			in = value == name
		case in && key == "Version":
			if _, after, ok := strings.Cut(value, ":"); ok {
				value = after
			}
			upstream, _, _ := strings.Cut(value, "-")
			upstream, _, _ = strings.Cut(upstream, "+")
			return upstream, nil
		}
	}
	if err := lines.Err(); err != nil {
		return "", err
	}
	return "", fmt.Errorf("package %s is not installed", name)
}

// strip removes the files that neither the image nor the tests use, which halves the size. Licenses (doc/*/copyright)
// are kept.
func strip(root string) error {
	paths := []string{
		"usr/share/man", "usr/share/locale", "usr/share/info", "usr/share/i18n", "usr/share/lintian", "var/cache/apt",
		"var/lib/apt/lists", "usr/sbin/mysqld-debug", "usr/lib/mysql/plugin/debug", "usr/share/perl", "usr/share/perl5",
		"usr/lib/" + triplet + "/perl", "usr/lib/" + triplet + "/perl-base", "usr/lib/" + triplet + "/gconv",
	}
	docs, _ := filepath.Glob(filepath.Join(root, "usr/share/doc/*/*"))
	for _, doc := range docs {
		if filepath.Base(doc) != "copyright" {
			paths = append(paths, strings.TrimPrefix(doc, root))
		}
	}
	for _, path := range paths {
		if err := os.RemoveAll(filepath.Join(root, path)); err != nil {
			return fmt.Errorf("strip tree: %w", err)
		}
	}
	return nil
}
