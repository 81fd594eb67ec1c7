// SPDX-License-Identifier: Apache-2.0

package mysqlroot

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestEnsureRejectsUnknownSeries(t *testing.T) {
	t.Parallel()
	if _, err := (Source{Cache: t.TempDir(), Series: "5.7"}).Ensure(t.Context()); !errors.Is(err, ErrSeries) {
		t.Errorf("Ensure() = %v, want ErrSeries", err)
	}
}

func TestCondaTreeNeedsMicromamba(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	if _, err := (Source{Cache: t.TempDir(), Series: "8.0.32"}).Ensure(t.Context()); !errors.Is(err, ErrNoMicromamba) {
		t.Errorf("Ensure() = %v, want ErrNoMicromamba", err)
	}
}

func TestEnsureSelectsExactVersion(t *testing.T) {
	t.Parallel()
	cache := t.TempDir()
	for _, version := range []string{"8.0.32", "8.0.33", "8.4.0", "8.4.2"} {
		write(t, cache, "mysql/"+version+"/root/file")
	}
	for request, want := range map[string]string{"8.0": "8.0.32", "8.0.33": "8.0.33", "8.4.0": "8.4.0", "8.4": "8.4.2"} {
		if tree, err := (Source{Cache: cache, Series: request}).Ensure(t.Context()); err != nil || tree.Version != want {
			t.Errorf("Ensure(%s) = %s, %v; want %s", request, tree.Version, err, want)
		}
	}
}

func TestCondaVersion(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if version, err := condaVersion(dir); err == nil {
		t.Errorf("condaVersion() of no package = %s", version)
	}
	write(t, dir, "conda-meta/mysql-server-8.4.2-hcd6732d_0.json")
	write(t, dir, "conda-meta/mysql-client-8.4.2-ha479ceb_0.json")
	if version, err := condaVersion(dir); err != nil || version != "8.4.2" {
		t.Errorf("condaVersion() = %s, %v; want 8.4.2", version, err)
	}
}

// A dangling link would otherwise be noticed only when the image fails to start.
func TestMySQLIsReplaced(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	write(t, root, "usr/share/mysql/english/errmsg.sys")
	write(t, root, "usr/lib/mysql/plugin/mysql_clone.so")
	for program := range programs(root) {
		write(t, root, program)
	}
	if err := replaceMySQL(root); err == nil {
		t.Fatal("replaceMySQL() finds what is not there")
	}
	write(t, root, prefix+"/share/mysql/english/errmsg.sys")
	write(t, root, prefix+"/lib/plugin/mysql_clone.so")
	for program := range programs(root) {
		write(t, root, filepath.Join(prefix, "bin", filepath.Base(program)))
	}
	if err := replaceMySQL(root); err != nil {
		t.Fatal(err)
	}
	for place, want := range map[string]string{
		"usr/sbin/mysqld": "bin/mysqld", "usr/lib/mysql/plugin/mysql_clone.so": "lib/plugin/mysql_clone.so",
	} {
		got, err := os.ReadFile(filepath.Join(root, place))
		if err != nil || string(got) != filepath.Join(prefix, want) {
			t.Errorf("%s leads to %q, %v", place, got, err)
		}
	}
}

// write creates a file that contains its own name.
func write(t *testing.T, root, name string) {
	t.Helper()
	path := filepath.Join(root, name)
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(name), 0o600)); err != nil {
		t.Fatal(err)
	}
}
