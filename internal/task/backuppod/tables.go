// SPDX-License-Identifier: Apache-2.0

package backuppod

import (
	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// addLoader mounts the password with which a task restores tables or creates an index. No other task gets it.
func (l *layout) addLoader(c *mysqlv1.MySQLCluster) {
	if l.task.Kind == task.KindIndexCreate {
		l.task.Indexes = new(*l.task.Indexes)
		l.task.Indexes.PasswordFile = l.mountKey("loader", naming.SecretLoader(c.Name), naming.KeyLoaderPassword)
	}
	if l.task.Tables == nil {
		return
	}
	tables := *l.task.Tables
	tables.PasswordFile = l.mountKey("loader", naming.SecretLoader(c.Name), naming.KeyLoaderPassword)
	if l.task.Kind == task.KindTables {
		tables.AcceptFile = l.mountAnnotation("accept", "finding", naming.AnnotationAccept)
	}
	l.task.Tables = &tables
}
