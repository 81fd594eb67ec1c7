// SPDX-License-Identifier: Apache-2.0

package spec

import (
	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

// MatchesData reports whether a backup pod, which runs the primary's version, can clone an instance. It is true if a
// version is unknown.
func MatchesData(c *mysqlv1.MySQLCluster, instance mysqlv1.InstanceStatus) bool {
	if c.Status.MySQL == nil {
		return true
	}
	data, dataErr := version.ParseMySQL(c.Status.MySQL.Version)
	own, ownErr := version.ParseMySQL(instance.Version)
	return dataErr != nil || ownErr != nil || data.CloneGroup() == own.CloneGroup()
}

// PredatesUpgrade reports whether a backup began before the cluster's last upgrade to another series. The cluster
// cannot restore such a backup.
func PredatesUpgrade(c *mysqlv1.MySQLCluster, backup *mysqlv1.MySQLBackup) bool {
	m := c.Status.MySQL
	return m != nil && m.UpgradeTime != nil && !TimeOf(backup.Status.StartTime).After(m.UpgradeTime.Time)
}
