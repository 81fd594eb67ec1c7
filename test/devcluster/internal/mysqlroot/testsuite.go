// SPDX-License-Identifier: Apache-2.0

package mysqlroot

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/filelock"
	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/packages"
)

// addition is a further package of Debian that runs with the libraries of the tree.
type addition struct {
	// dir is the name of its directory, which is beside the tree.
	name, size, dir string
	// prepare gets the tree and the root of the package's files, and returns the directory to keep.
	prepare func(tree Tree, root string) (string, error)
}

// EnsureTestSuite returns the directory of MySQL's own test suite, and downloads it if it is missing. Its script
// mysqltest runs that program with the libraries of the Debian tree, against a server of any series.
func (s Source) EnsureTestSuite(ctx context.Context) (string, error) {
	return s.ensureAddition(ctx, addition{"mysql-testsuite", "340 MB", "mysql-test", prepareTestSuite})
}

// EnsureRouter returns the directory of MySQL Router, and downloads it if it is missing. Its script mysqlrouter runs
// that program with the libraries of the Debian tree. The plugins are in lib/mysqlrouter/plugin.
func (s Source) EnsureRouter(ctx context.Context) (string, error) {
	return s.ensureAddition(ctx, addition{"mysql-router", "25 MB", "mysql-router", prepareRouter})
}

func (s Source) ensureAddition(ctx context.Context, a addition) (string, error) {
	s.Series = Series
	tree, err := s.Ensure(ctx)
	if err != nil {
		return "", err
	}
	dir := filepath.Join(filepath.Dir(tree.Root), a.dir)
	unlock, err := filelock.Take(dir + ".lock")
	if err != nil {
		return "", err
	}
	defer unlock()
	if _, err := os.Stat(dir); err == nil {
		return dir, nil
	}
	work := dir + ".building"
	if err := os.RemoveAll(work); err != nil {
		return "", fmt.Errorf("remove incomplete %s: %w", a.name, err)
	}
	defer func() { _ = os.RemoveAll(work) }()
	_, _ = fmt.Fprintf(s.Progress, "installing %s from Debian %s into the cache (%s, once)\n", a.name, suite, a.size)
	root, err := packages.Unpack(ctx, s.AptSources, a.name, work)
	if err != nil {
		return "", err
	}
	unpacked, err := a.prepare(tree, root)
	if err != nil {
		return "", err
	}
	return dir, os.Rename(unpacked, dir)
}

func prepareTestSuite(tree Tree, root string) (string, error) {
	unpacked := filepath.Join(root, "usr/lib/mysql-test")
	// Recorded results and data files are most of the package, and no test reads them.
	unused, _ := filepath.Glob(filepath.Join(unpacked, "suite/*/r"))
	for _, path := range append(unused, filepath.Join(unpacked, "r"), filepath.Join(unpacked, "std_data")) {
		if err := os.RemoveAll(path); err != nil {
			return "", fmt.Errorf("strip test suite: %w", err)
		}
	}
	text := script(tree.Root, "../mysql-test/bin/mysqltest", programs(tree.Root)["usr/bin/mysql"])
	if err := os.WriteFile(filepath.Join(unpacked, "mysqltest"), []byte(text), 0o755); err != nil {
		return "", fmt.Errorf("write wrapper: %w", err)
	}
	return unpacked, nil
}

func prepareRouter(tree Tree, root string) (string, error) {
	unpacked := filepath.Join(root, "usr")
	// MySQL Router needs its full path in argv[0], and its plugins look for its libraries only in /usr.
	dir := filepath.Join(filepath.Dir(tree.Root), "mysql-router")
	program := filepath.Join(dir, "bin/mysqlrouter")
	libraries := filepath.Join(tree.Root, "usr/lib", triplet) + ":" + filepath.Join(dir, "lib/mysql-router") + ":" + filepath.Join(dir, "lib/mysqlrouter/plugin")
	text := fmt.Sprintf(wrapper, filepath.Join(tree.Root, loader), program, libraries, program, "")
	if err := os.WriteFile(filepath.Join(unpacked, "mysqlrouter"), []byte(text), 0o755); err != nil {
		return "", fmt.Errorf("write wrapper: %w", err)
	}
	return unpacked, nil
}
