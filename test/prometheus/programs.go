// SPDX-License-Identifier: Apache-2.0

package prometheus

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

// unpack downloads the Debian package $2 and moves its program $0 to $1. The package is not installed,
// because that would start a service. If the machine's package lists are missing or outdated, private ones are used,
// which needs no root. Debian 12 has promtool in the package prometheus, and later releases in a package of its own.
const unpack = `
package=$2
download() { apt-get "$@" download "$package" || apt-get "$@" download prometheus; }
if ! download; then
	mkdir -p lists/partial
	apt-get -o "Dir::State::Lists=$PWD/lists" -o "Dir::Cache=$PWD" -o Acquire::Retries=3 update
	download -o "Dir::State::Lists=$PWD/lists" -o "Dir::Cache=$PWD" -o Acquire::Retries=3
fi
dpkg -x ./*.deb files
mv "files/usr/bin/$0" "$1"`

// Program returns the path of prometheus, promtool or amtool. If it is not in PATH, Debian's build is unpacked into the
// cache directory, once per machine.
func Program(ctx context.Context, name string) (string, error) {
	if path, err := exec.LookPath(name); err == nil {
		return path, nil
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", fmt.Errorf("find cache directory: %w", err)
	}
	path := filepath.Join(cache, "keelson", "prometheus", name)
	if _, err := os.Stat(path); err == nil {
		return path, nil
	}
	if err := download(ctx, name, path); err != nil {
		return "", fmt.Errorf("%s is not in PATH and could not be downloaded from Debian; install it: %w", name, err)
	}
	return path, nil
}

func download(ctx context.Context, name, to string) (err error) {
	if err := os.MkdirAll(filepath.Dir(to), 0o750); err != nil {
		return fmt.Errorf("create cache directory: %w", err)
	}
	work, err := os.MkdirTemp(filepath.Dir(to), "unpacking")
	if err != nil {
		return fmt.Errorf("create work directory: %w", err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(work)) }()
	debian := name
	if name == "amtool" {
		debian = "prometheus-alertmanager"
	}
	command := exec.CommandContext(ctx, "sh", "-ec", unpack, name, to, debian)
	command.Dir = work
	if out, err := command.CombinedOutput(); err != nil {
		return fmt.Errorf("unpack package: %w: %s", err, out)
	}
	return nil
}
