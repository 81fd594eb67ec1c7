// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"fmt"
	"math"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

const (
	warningMemoryNeeded = "spec.resources.limits.memory: heavy load or a very large row can get mysqld OOM-killed; set at least %s"
	warningSmallerRows  = "spec.resources.limits.memory: rows of %s can no longer be inserted or deleted, nor rows of half " +
		"that size updated; set a higher limit if you have such rows"
	warningSortBuffer = "spec.mysql: a session whose sorts use more than %s fails with error 4082; lower sort_buffer_size " +
		"to half of that, so that they use temporary files, or raise the memory limit"
	warningThreadCache = "spec.mysql: with thread_cache_size above 0, clients that saturate the CPU can cause a failover; remove it"
	warningRowLimit    = "spec.mysql: the connection memory settings replace the operator's limit on the size of rows, so a " +
		"very large row can get replicas OOM-killed; remove them to restore that limit"
)

// warnOfMemory compares the memory limit with the budget of the settings.
func warnOfMemory(s *mysqlv1.MySQLClusterSpec) string {
	limit, limited := s.Resources.Limits[corev1.ResourceMemory]
	if !limited {
		return warningMemory
	}
	config := mycnf.Merge(s.MySQL.Config, s.MySQL.MyCnf)
	if needed, causes := mycnf.NeededMemory(limit.Value(), config); needed > limit.Value() {
		warning := fmt.Sprintf(warningMemoryNeeded, formatBytes(needed))
		if len(causes) > 0 {
			warning += ", or lower " + strings.Join(causes, ", ")
		}
		return warning
	}
	return ""
}

func formatBytes(n int64) string { return resource.NewQuantity(n, resource.BinarySI).String() }

// rowLimit returns the size of the largest row change, or math.MaxInt64 if rows are not limited.
func rowLimit(s *mysqlv1.MySQLClusterSpec) int64 {
	limit := s.Resources.Limits.Memory()
	if limit.IsZero() || warnOfRowLimit(s) != "" {
		return math.MaxInt64
	}
	return mycnf.DivideMemory(limit.Value(), nil).RowChange
}

func warnOfSmallerRows(old, updated *mysqlv1.MySQLClusterSpec) []string {
	if size := rowLimit(updated); size < rowLimit(old) {
		return []string{fmt.Sprintf(warningSmallerRows, formatBytes(size))}
	}
	return nil
}

func warnOfThreadCache(s *mysqlv1.MySQLClusterSpec) string {
	if value, set := mycnf.Value(mycnf.Merge(s.MySQL.Config, s.MySQL.MyCnf), "thread_cache_size"); set && value != "0" {
		return warningThreadCache
	}
	return ""
}

func warnOfRowLimit(s *mysqlv1.MySQLClusterSpec) string {
	if s.Resources.Limits.Memory().IsZero() || mycnf.LimitsRows(mycnf.Merge(s.MySQL.Config, s.MySQL.MyCnf)) {
		return ""
	}
	return warningRowLimit
}

func warnOfSortBuffer(s *mysqlv1.MySQLClusterSpec) string {
	value, _ := mycnf.Value(mycnf.Merge(s.MySQL.Config, s.MySQL.MyCnf), "sort_buffer_size")
	if size, _ := mycnf.ParseNumber(value); size > rowLimit(s)/2 {
		return fmt.Sprintf(warningSortBuffer, formatBytes(rowLimit(s)))
	}
	return ""
}
