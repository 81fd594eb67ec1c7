// SPDX-License-Identifier: Apache-2.0

package client

import (
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// Accounts returns a client of an instance's Accounts service. Give each call a deadline.
func (p *Pool) Accounts(key Key) (wire.AccountsClient, error) {
	return service(p, key, wire.NewAccountsClient)
}
