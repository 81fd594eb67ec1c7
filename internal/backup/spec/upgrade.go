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

// PredatesUpgrade reports whether a backup began before the cluster's last change of series, which is an upgrade or the
// return from one. The cluster then needs a new full backup, even if it runs the series of that one again.
func PredatesUpgrade(c *mysqlv1.MySQLCluster, backup *mysqlv1.MySQLBackup) bool {
	m, start := c.Status.MySQL, TimeOf(backup.Status.StartTime)
	// The times have whole seconds.
	return m != nil && m.UpgradeTime != nil &&
		(start.Before(m.UpgradeTime.Time) || start.Equal(m.UpgradeTime.Time) && backup.Status.MySQLVersion != m.Version)
}

// ServerFor returns the version on which data of a version is restored. It prefers one that the cluster has run, and
// then also returns its image.
func ServerFor(c *mysqlv1.MySQLCluster, data version.MySQL) (server, image string) {
	if m := c.Status.MySQL; m != nil {
		for _, ran := range []struct{ version, image string }{{m.Version, m.Image}, {m.PreviousVersion, m.PreviousImage}} {
			if v, err := version.ParseMySQL(ran.version); err == nil && v.Opens(data) {
				return ran.version, ran.image
			}
		}
	}
	return data.String(), ""
}
