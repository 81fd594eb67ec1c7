// SPDX-License-Identifier: Apache-2.0

package tables

import (
	"os"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/testing/legacy"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

// startServers returns the sockets of a source and a target. They are one server except in `make test-feed`.
func startServers(t *testing.T) (source, target string) {
	t.Helper()
	target = legacy.Start(t, legacy.Options{Bin: mysqld.Bin(t)}).Socket
	if bin := os.Getenv("KEELSON_FEED_SOURCE_BIN"); bin != "" { //nolint:forbidigo // a test has no flags for it
		return legacy.Start(t, legacy.Options{Bin: bin}).Socket, target
	}
	return target, target
}
