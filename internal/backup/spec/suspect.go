// SPDX-License-Identifier: Apache-2.0

package spec

import (
	"k8s.io/apimachinery/pkg/api/meta"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

// Suspect reports whether a backup is marked because its donor has differed from the primary.
func Suspect(b *mysqlv1.MySQLBackup) bool {
	return meta.IsStatusConditionTrue(b.Status.Conditions, string(mysqlv1.ConditionSuspect))
}

// SuspectIDs returns the snapshot IDs of a cluster's suspect backups. The cluster may be nil.
func SuspectIDs(c *mysqlv1.MySQLCluster) []string {
	if c == nil || c.Status.Backup == nil {
		return nil
	}
	return c.Status.Backup.Suspect
}
