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

const testSuitePackage = "mysql-testsuite"

// EnsureTestSuite returns the directory of MySQL's own test suite, and downloads it if it is missing. Its script
// mysqltest runs that program with the libraries of the Debian tree, against a server of any series.
func (s Source) EnsureTestSuite(ctx context.Context) (string, error) {
	s.Series = Series
	tree, err := s.Ensure(ctx)
	if err != nil {
		return "", err
	}
	dir := filepath.Join(filepath.Dir(tree.Root), "mysql-test")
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
		return "", fmt.Errorf("remove incomplete test suite: %w", err)
	}
	defer func() { _ = os.RemoveAll(work) }()
	_, _ = fmt.Fprintf(s.Progress, "installing %s from Debian %s into the cache (340 MB, once)\n", testSuitePackage, suite)
	root, err := packages.Unpack(ctx, s.AptSources, testSuitePackage, work)
	if err != nil {
		return "", err
	}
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
	return dir, os.Rename(unpacked, dir)
}
