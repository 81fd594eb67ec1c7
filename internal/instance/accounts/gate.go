// SPDX-License-Identifier: Apache-2.0

package accounts

import (
	"github.com/keelson-dev/mysql-operator/internal/instance/component"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// Gate returns the gate of admin.Open, for other components that run account-management statements.
func Gate(env component.Env, term *wire.PrimaryTerm) func() error {
	return func() error {
		snapshot, _ := env.Latest()
		return checkPrimary(snapshot, term)
	}
}
