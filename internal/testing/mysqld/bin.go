// SPDX-License-Identifier: Apache-2.0

package mysqld

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

// EnvBin names a directory with mysqld and mysql to use instead of the development cluster's.
const EnvBin = "KEELSON_MYSQL_BIN"

// Bin returns the directory with mysqld and mysql.
func Bin(t *testing.T) string {
	t.Helper()
	if dir := os.Getenv(EnvBin); dir != "" { //nolint:forbidigo // a test has no flags for it
		return dir
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		t.Fatal(err)
	}
	found, err := filepath.Glob(filepath.Join(cache, "keelson", "mysql", "*", "mysql-bin", "mysqld"))
	if err != nil {
		t.Fatal(err)
	}
	if len(found) == 0 {
		t.Fatalf("this test needs a real mysqld and found none: run `go run -C test/devcluster ./cmd/devcluster mysql-bin` once "+
			"(it installs one under %s), or name a directory with mysqld and mysql in %s", cache, EnvBin)
	}
	return filepath.Dir(slices.MaxFunc(found, func(a, b string) int { return versionOf(t, a).Compare(versionOf(t, b)) }))
}

// BinOf returns the directory with the programs of an exact version. Older versions need micromamba, which a user may
// lack, so the test is skipped if that version is not installed.
func BinOf(t *testing.T, exact string) string {
	t.Helper()
	cache, err := os.UserCacheDir()
	if err != nil {
		t.Fatal(err)
	}
	dir := filepath.Join(cache, "keelson", "mysql", exact, "mysql-bin")
	if _, err := os.Stat(dir); err != nil {
		t.Skipf("not run: install micromamba and run `go run -C test/devcluster ./cmd/devcluster mysql-bin --series %s`", exact)
	}
	return dir
}

// versionOf reads the version from the path <cache>/keelson/mysql/<version>/mysql-bin/mysqld.
func versionOf(t *testing.T, path string) version.MySQL {
	t.Helper()
	v, err := version.ParseMySQL(filepath.Base(filepath.Dir(filepath.Dir(path))))
	if err != nil {
		t.Fatal(err)
	}
	return v
}

// Version returns the version of the mysqld binary.
func Version(t *testing.T) version.MySQL {
	t.Helper()
	out, err := Command(t.Context(), Bin(t), "--no-defaults", "--version").Output()
	if err != nil {
		t.Fatalf("ask mysqld for its version: %v", err)
	}
	v, err := version.ParseBanner(string(out))
	if err != nil {
		t.Fatal(err)
	}
	return v
}

// Command returns a command that runs the mysqld in bin with the given arguments. As root, for example in a CI
// container, it adds --user=root, which mysqld then requires.
func Command(ctx context.Context, bin string, args ...string) *exec.Cmd {
	if os.Geteuid() == 0 {
		args = append(args, "--user=root")
	}
	return exec.CommandContext(ctx, filepath.Join(bin, "mysqld"), args...) //nolint:gosec // a test's own mysqld
}
