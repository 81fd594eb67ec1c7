// SPDX-License-Identifier: Apache-2.0

package backuppod

import (
	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/naming"
)

// addLoader mounts the password with which a table restore writes to the cluster. No other task gets it.
func (l *layout) addLoader(c *mysqlv1.MySQLCluster) {
	if l.task.Tables == nil {
		return
	}
	tables := *l.task.Tables
	tables.PasswordFile = l.mountKey("loader", naming.SecretLoader(c.Name), naming.KeyLoaderPassword)
	l.task.Tables = &tables
}
