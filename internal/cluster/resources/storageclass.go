// SPDX-License-Identifier: Apache-2.0

package resources

import (
	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

// AppliedStorageClass returns the class that the autopilot has chosen, or "" if the spec has changed since.
func AppliedStorageClass(c *mysqlv1.MySQLCluster) string {
	placement, a := c.Spec.Autopilot.Placement, c.Status.Autopilot
	if placement == nil || a == nil || a.Applied.StorageClassName != placement.FasterStorageClass ||
		a.Basis.StorageClassName != ptr.Deref(c.Spec.Storage.StorageClassName, "") {
		return ""
	}
	return a.Applied.StorageClassName
}

// StorageClass returns the class of the instances' volumes. It is nil for the default class.
func StorageClass(c *mysqlv1.MySQLCluster) *string {
	if applied := AppliedStorageClass(c); applied != "" {
		return &applied
	}
	return c.Spec.Storage.StorageClassName
}
