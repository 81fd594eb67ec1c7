// SPDX-License-Identifier: Apache-2.0

package client

import (
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// InitialSQL returns a client of an instance's InitialSQL service. Give each call a deadline.
func (p *Pool) InitialSQL(key Key) (wire.InitialSQLClient, error) {
	return service(p, key, wire.NewInitialSQLClient)
}
