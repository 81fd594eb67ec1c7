// SPDX-License-Identifier: Apache-2.0

package checkout

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

// marker is a file that identifies the root of the repository.
const marker = "test/devcluster/go.mod"

// ErrNotFound means that neither the start directory nor any parent is a checkout of the project.
var ErrNotFound = errors.New("not inside a checkout of mysql-operator: no parent directory has " + marker)

// Root walks up from start to the root of the checkout.
func Root(start string) (string, error) {
	dir, err := filepath.Abs(start)
	if err != nil {
		return "", fmt.Errorf("resolve directory: %w", err)
	}
	for {
		if _, err := os.Stat(filepath.Join(dir, marker)); err == nil {
			return dir, nil
		}
		parent := filepath.Dir(dir)
		if parent == dir {
			return "", ErrNotFound
		}
		dir = parent
	}
}

// Cache returns the directory for build results: under xdg (the value of XDG_CACHE_HOME), or under ~/.cache if xdg is
// empty.
func Cache(xdg, home string) string {
	if xdg == "" {
		xdg = filepath.Join(home, ".cache")
	}
	return filepath.Join(xdg, "keelson")
}
