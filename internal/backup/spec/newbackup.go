// SPDX-License-Identifier: Apache-2.0

package spec

import (
	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// NewBackup returns a full MySQLBackup for the operator to create. It has no owner, because it must outlive its cluster
// and its schedule. Its storage settings are unset, so each attempt uses those of the cluster.
func NewBackup(namespace, name, cluster, trigger string) *mysqlv1.MySQLBackup {
	return &mysqlv1.MySQLBackup{
		Namespace: namespace, Name: name, Labels: map[string]string{
			naming.LabelBackupOf: cluster, naming.LabelTrigger: trigger,
		},
		Spec: mysqlv1.MySQLBackupSpec{
			MySQLClusterRef: mysqlv1.ClusterReference{Name: cluster}, BackupType: mysqlv1.BackupFull,
		},
	}
}
