// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/mycnf"
)

const (
	warningMemoryNeeded = "spec.resources.limits.memory: a very large row or statement can get mysqld OOM-killed; with this " +
		"buffer pool, applier and max_allowed_packet, set at least %s"
	warningRowLimit = "spec.mysql: the connection memory settings replace the operator's limit on the size of rows, so a " +
		"very large row can get replicas OOM-killed; remove them to restore that limit"
)

// warnOfMemory compares the memory limit with the budget of the settings.
func warnOfMemory(s *mysqlv1.MySQLClusterSpec) string {
	limit, limited := s.Resources.Limits[corev1.ResourceMemory]
	if !limited {
		return warningMemory
	}
	config := mycnf.Merge(s.MySQL.Config, s.MySQL.MyCnf)
	if needed := mycnf.NeededMemory(limit.Value(), config); needed > limit.Value() {
		return fmt.Sprintf(warningMemoryNeeded, resource.NewQuantity(needed, resource.BinarySI))
	}
	return ""
}

func warnOfRowLimit(s *mysqlv1.MySQLClusterSpec) string {
	if s.Resources.Limits.Memory().IsZero() || mycnf.LimitsRows(mycnf.Merge(s.MySQL.Config, s.MySQL.MyCnf)) {
		return ""
	}
	return warningRowLimit
}
