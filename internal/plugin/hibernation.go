// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"errors"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

// checkAwake returns an error for a hibernated cluster, for commands that need a pod.
func checkAwake(c *mysqlv1.MySQLCluster) error {
	if condition(c, mysqlv1.ConditionHibernated).Status == metav1.ConditionTrue {
		return errors.New(c.Name + " is hibernated and has no pods; set spec.hibernate to false to start it")
	}
	return nil
}
