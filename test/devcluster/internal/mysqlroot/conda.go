// SPDX-License-Identifier: Apache-2.0

package mysqlroot

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/command"
)

// prefix is where the programs of conda-forge expect their files.
const prefix = "opt/mysql"

// ErrNoMicromamba means that micromamba, which installs packages from conda-forge, is missing.
var ErrNoMicromamba = errors.New("MySQL 8.0 and 8.4 come from conda-forge: install micromamba " +
	"(https://mamba.readthedocs.io, one static program), or name a directory with mysqld and mysql of your own in KEELSON_MYSQL_BIN")

// defaultVersions returns the version that stands for each series. It is fixed, so that a series does not change its
// meaning with the content of the cache. 8.0.32 is the oldest version that the operator supports.
func defaultVersions() map[string]string { return map[string]string{"8.0": "8.0.32", "8.4": "8.4.2"} }

// buildConda installs the conda-forge server into a copy of the Debian tree, in place of Debian's.
func (s Source) buildConda(ctx context.Context, base string) (Tree, error) {
	if _, err := exec.LookPath("micromamba"); err != nil {
		return Tree{}, ErrNoMicromamba
	}
	debian, err := s.ensure(ctx, base, Series, s.build)
	if err != nil {
		return Tree{}, err
	}
	work, mamba := filepath.Join(base, "building"), filepath.Join(base, "building-mamba")
	defer func() { _ = os.RemoveAll(mamba) }()
	if err := os.RemoveAll(work); err != nil {
		return Tree{}, fmt.Errorf("remove half-built tree: %w", err)
	}
	wanted := cmp.Or(defaultVersions()[s.Series], s.Series)
	_, _ = fmt.Fprintln(s.Progress, "building the tree of MySQL "+wanted+" from conda-forge")
	if err := command.Run(ctx, "cp", "--archive", debian.Root, work); err != nil {
		return Tree{}, fmt.Errorf("copy MySQL tree: %w", err)
	}
	if err := command.Run(ctx, "micromamba", "create", "--yes", "--quiet", "--override-channels", "--channel", "conda-forge",
		"--root-prefix", mamba, "--prefix", filepath.Join(work, prefix), "--relocate-prefix", "/"+prefix,
		"mysql-server=="+wanted, "mysql-client=="+wanted); err != nil {
		return Tree{}, fmt.Errorf("make MySQL tree: %w", err)
	}
	version, err := condaVersion(filepath.Join(work, prefix))
	if err != nil {
		return Tree{}, err
	}
	if err := replaceMySQL(work); err != nil {
		return Tree{}, err
	}
	if strings.HasPrefix(version, "8.0.") {
		if err := linkIntoPrefix(filepath.Join(work, prefix)); err != nil {
			return Tree{}, err
		}
	}
	return keep(work, at(base, version))
}

// linkIntoPrefix links the plugins, messages and character sets into the prefix itself, where conda-forge's builds of
// MySQL 8.0 look for them. In an image, no wrapper passes their real directories.
func linkIntoPrefix(dir string) error {
	targets, _ := filepath.Glob(filepath.Join(dir, "lib/plugin/*.so"))
	for _, target := range append(targets, filepath.Join(dir, "share/mysql/english"), filepath.Join(dir, "share/mysql/charsets")) {
		if err := os.Symlink(strings.TrimPrefix(target, dir+"/"), filepath.Join(dir, filepath.Base(target))); err != nil {
			return fmt.Errorf("link into the prefix: %w", err)
		}
	}
	return nil
}

// condaVersion reads the server's version from the name of its record: mysql-server-8.4.2-hcd6732d_0.json gives 8.4.2.
func condaVersion(dir string) (string, error) {
	records, _ := filepath.Glob(filepath.Join(dir, "conda-meta", "mysql-server-*.json"))
	if len(records) != 1 {
		return "", fmt.Errorf("read version of MySQL: %d packages of a server in %s", len(records), dir)
	}
	version, _, _ := strings.Cut(strings.TrimPrefix(filepath.Base(records[0]), "mysql-server-"), "-")
	return version, nil
}

// replaceMySQL replaces the paths of Debian's MySQL with links to the conda-forge installation.
func replaceMySQL(root string) error {
	places := map[string]string{"usr/share/mysql": "share/mysql", "usr/lib/mysql/plugin": "lib/plugin"}
	for program := range programs(root) {
		places[program] = filepath.Join("bin", filepath.Base(program))
	}
	for place, target := range places {
		path := filepath.Join(root, place)
		if _, err := os.Stat(filepath.Join(root, prefix, target)); err != nil {
			return fmt.Errorf("replace MySQL: %w", err)
		}
		link, err := filepath.Rel(filepath.Dir(path), filepath.Join(root, prefix, target))
		if err != nil {
			return fmt.Errorf("replace MySQL: %w", err)
		}
		if err := errors.Join(os.RemoveAll(path), os.Symlink(link, path)); err != nil {
			return fmt.Errorf("replace MySQL: %w", err)
		}
	}
	return nil
}
