// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

const messageWayBack = "wayBack must be between 0s and 720h, for example 48h"

// WhyNoWayBack returns why a spec does not let a replica keep the earlier series after an upgrade, or "". That replica
// can stop at any statement, so writes and failovers must not depend on it.
func WhyNoWayBack(s *mysqlv1.MySQLClusterSpec) string {
	const fewest = 3
	switch replicas := replicasOf(s); {
	case s.UpdateStrategy.WayBackPeriod() == 0:
		return "updateStrategy.wayBack is 0s"
	case replicas < fewest:
		return "a way back needs three instances"
	case s.Replication.DataDurability != mysqlv1.DurabilityPreferred && ptr.Deref(s.Replication.MinInSync, 0) >= replicas:
		return "a way back needs one instance more than replication.minInSync"
	}
	return ""
}

// IsStandby reports whether the spec names another site as the primary one.
func IsStandby(c *mysqlv1.MySQLCluster) bool {
	return c.Spec.Sites != nil && c.Spec.Sites.Primary.Site != c.Spec.Sites.Self
}

// warnOfWayBack warns if a change ends an existing way back as a side effect, or takes it on a standby.
func warnOfWayBack(old, updated *mysqlv1.MySQLCluster) []string {
	w, why := old.Status.WayBack(), WhyNoWayBack(&updated.Spec)
	if w.Series != "" && IsStandby(updated) && Series(&updated.Spec) == w.Series && Series(&old.Spec) != w.Series {
		return []string{"spec.version: after its return, this standby follows the primary site only once that has MySQL " + w.Series + " too"}
	}
	if w.Series == "" || why == "" || WhyNoWayBack(&old.Spec) != "" || updated.Spec.UpdateStrategy.WayBackPeriod() == 0 {
		return nil
	}
	return []string{"spec.replicas: this ends the way back to MySQL " + w.Series + ", because " + why}
}
