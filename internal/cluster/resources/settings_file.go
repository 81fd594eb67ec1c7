// SPDX-License-Identifier: Apache-2.0

package resources

import mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"

// SettingsFile returns the settings.json that a new pod of the cluster gets.
func SettingsFile(cluster *mysqlv1.MySQLCluster) ([]byte, error) { return settings(cluster) }
