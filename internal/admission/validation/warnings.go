// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

// Warnings about settings that are allowed but risky. Each names the field and the remedy. The API server truncates
// them at 256 characters.
const (
	warningAlone      = "spec.replicas: a single instance cannot fail over, and its data is lost with its volume; use 3"
	warningTwo        = "spec.replicas: with two instances, writes block while one is down; use 3"
	warningAllInSync  = "spec.replication.minInSync: writes block while any instance is down or restarting; use a value below spec.replicas"
	warningOneInSync  = "spec.replication.minInSync: with 1, the primary may acknowledge writes alone, and they are lost if it fails; use 2"
	warningPreferred  = "spec.replication.dataDurability: Preferred may acknowledge writes that only one instance holds, and they are lost if it fails; Required blocks them instead"
	warningDelete     = "spec.deletionPolicy: Delete removes all data when the MySQLCluster is deleted; Retain keeps it"
	warningMemory     = "spec.resources.limits.memory: without a limit, MySQL is sized for 1Gi regardless of the node's memory, or for the default limit of a LimitRange; set a limit"
	warningImage      = "spec.image: a restarted instance may get another MySQL version; pin a version (for example :9.7.4) or a digest"
	warningImageAlone = "spec.version: the image tag does not identify the MySQL series; set the version, without which the series cannot be upgraded"
	warningWithdrawn  = "spec.version: MySQL 8.4.1 was withdrawn because it crashes at startup with many tables; use a newer 8.4 release"
)

// Warnings returns the warnings for a cluster, in field order.
func Warnings(c *mysqlv1.MySQLCluster) []string {
	out := slices.DeleteFunc([]string{
		warnOfInstances(&c.Spec), warnOfEndOfLife(&c.Spec), warnOfImage(&c.Spec), warnOfMemory(&c.Spec),
		warnOfRowLimit(&c.Spec), warnOfSortBuffer(&c.Spec), warnOfThreadCache(&c.Spec),
		warnOfGuardUsers(&c.Spec), warnOfDeletion(&c.Spec), warnOfRouterImage(c.Spec.Router),
	}, func(warning string) bool { return warning == "" })
	return slices.Concat(out, flowControlWarnings(&c.Spec), variableWarnings(&c.Spec), clusterBackupWarnings(c))
}

// NewWarnings returns the warnings that an update introduces, so that an accepted risk is not repeated. Invalid backup
// settings are not an accepted risk, and are reported with every change of the spec.
func NewWarnings(old, updated *mysqlv1.MySQLCluster) []string {
	known := Warnings(old)
	warnings := slices.DeleteFunc(Warnings(updated), func(warning string) bool { return slices.Contains(known, warning) })
	if equality.Semantic.DeepEqual(old.Spec, updated.Spec) {
		return warnings
	}
	return slices.Concat(warnings, warnOfSmallerRows(&old.Spec, &updated.Spec), warnOfRestart(old, updated),
		warnOfSeriesUpgrade(old, updated), warnOfInvalidBackup(old, updated))
}

// warnOfInstances returns the most serious warning about the loss of one instance.
func warnOfInstances(s *mysqlv1.MySQLClusterSpec) string {
	replicas := replicasOf(s)
	least := ptr.Deref(s.Replication.MinInSync, min(replicas, 2)) // the operator's default
	switch {
	case replicas == 1:
		return warningAlone
	case s.Replication.DataDurability == mysqlv1.DurabilityPreferred:
		return warningPreferred
	case least == 1:
		return warningOneInSync
	case replicas == 2:
		return warningTwo
	case least == replicas:
		return warningAllInSync
	}
	return ""
}

// warnOfImage warns about a withdrawn version, an unpinned image, or an image whose series cannot be checked.
func warnOfImage(s *mysqlv1.MySQLClusterSpec) string {
	name, _, digest := strings.Cut(s.Image, "@")
	_, tag, _ := strings.Cut(name[strings.LastIndexByte(name, '/')+1:], ":")
	switch {
	case withdrawn(s):
		return warningWithdrawn
	case s.Image == "":
		return ""
	case !digest && (tag == "" || tag == "latest"):
		return warningImage
	case Series(s) == "":
		return warningImageAlone
	}
	return ""
}

func withdrawn(s *mysqlv1.MySQLClusterSpec) bool {
	const number = "8.4.1"
	v, known := version.ParseImage(s.Image)
	return known && v.String() == number || s.Version == number
}

func warnOfDeletion(s *mysqlv1.MySQLClusterSpec) string {
	if s.DeletionPolicy == mysqlv1.DeletionDelete {
		return warningDelete
	}
	return ""
}
