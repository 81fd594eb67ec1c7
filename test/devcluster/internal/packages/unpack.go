// SPDX-License-Identifier: Apache-2.0

package packages

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/command"
)

// unpack runs in the directory $0 and unpacks the package $1 into $0/root. apt verifies the signatures as usual, but
// with its own sources and lists, so that it needs no root and the machine's packages are not affected.
const unpack = `cd "$0"
apt() {
	apt-get -qq -o "Dir::Etc::SourceList=$PWD/sources.list" -o Dir::Etc::SourceParts=- -o "Dir::State::Lists=$PWD/lists" \
		-o "Dir::Cache=$PWD" -o Acquire::Languages=none -o Acquire::Retries=3 "$@"
}
apt update --error-on=any
apt download "$1/sid"
dpkg -x ./*.deb root`

// Unpack downloads a package of Debian sid into the empty directory work, without its dependencies and without
// installing it. apt is the directory of apt's configuration. It returns the root of the package's files.
func Unpack(ctx context.Context, apt, name, work string) (string, error) {
	mirror, err := Mirror(apt)
	if err != nil {
		return "", err
	}
	if err := errors.Join(
		os.MkdirAll(filepath.Join(work, "lists", "partial"), 0o755),
		os.WriteFile(filepath.Join(work, "sources.list"), []byte("deb "+mirror+" sid main\n"), 0o644),
	); err != nil {
		return "", fmt.Errorf("configure apt: %w", err)
	}
	if err := command.Run(ctx, "sh", "-ec", unpack, work, name); err != nil {
		return "", fmt.Errorf("download Debian's %s: %w", name, err)
	}
	return filepath.Join(work, "root"), nil
}
