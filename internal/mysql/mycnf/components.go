// SPDX-License-Identifier: Apache-2.0

package mycnf

import (
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

// ClassicHashing is the component into which MySQL 9.6 moved MD5(), SHA1() and SHA().
const ClassicHashing = "component_classic_hashing"

// Components returns those of spec.mysql.components that a server must install. An earlier series has the functions of
// ClassicHashing built in, so the spec can list it before an upgrade and during a rollback.
func Components(server version.MySQL, listed []string) []string {
	if slices.Contains(listed, ClassicHashing) && server.Compare(version.MySQL{Major: 9, Minor: 6}) >= 0 {
		return []string{ClassicHashing}
	}
	return nil
}
