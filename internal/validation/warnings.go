// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/internal/version"
)

// What is allowed and risky. Each sentence names the field and says what to do. Clients print them after a command, and the
// API server cuts them at 256 characters.
const (
	warningAlone      = "spec.replicas: one instance cannot fail over, and what its volume loses is lost; ask for 3"
	warningTwo        = "spec.replicas: with two instances writes wait while one is down; ask for 3"
	warningAllInSync  = "spec.replication.minInSync: writes wait while any instance is down, restarts included; ask for less than spec.replicas"
	warningOneInSync  = "spec.replication.minInSync: with 1 the primary may acknowledge writes alone, which are lost with it; ask for 2"
	warningPreferred  = "spec.replication.dataDurability: Preferred may acknowledge writes that only one instance holds, which are lost with it; Required lets them wait"
	warningDelete     = "spec.deletionPolicy: Delete removes all data together with the MySQLCluster; Retain keeps it"
	warningMemory     = "spec.resources.limits.memory: without a limit MySQL is set up for 1Gi, whatever the node has; set one"
	warningImage      = "spec.image: an instance that restarts may get another MySQL; name a version (for example :9.7.4) or a digest"
	warningImageAlone = "spec.version: the image does not tell its series of MySQL; say it here, so that a change to another series is refused"
	warningWithdrawn  = "spec.version: MySQL 8.4.1 was withdrawn, for with many tables it crashes at each start; use a newer 8.4"
	warningBackup     = "spec.backup of v1alpha1: no backup is made yet; until a later release makes them, run mysqldump against the Service <name>-ro on a schedule of your own"
)

// Warnings returns what is allowed and risky in a cluster, in the order of its fields.
func Warnings(c *mysqlv1.MySQLCluster) []string {
	var out []string
	for _, warning := range []string{warnOfInstances(&c.Spec), warnOfImage(&c.Spec), warnOfMemory(&c.Spec), warnOfDeletion(&c.Spec), warnOfBackup(c)} {
		if warning != "" {
			out = append(out, warning)
		}
	}
	return out
}

// NewWarnings returns the warnings that a change brought: a risk that was accepted once is not told again with every label. Nobody
// accepted that there are no backups, so that is told whenever somebody changes what the cluster should be.
func NewWarnings(old, updated *mysqlv1.MySQLCluster) []string {
	known := Warnings(old)
	if !equality.Semantic.DeepEqual(old.Spec, updated.Spec) || backupOf(old) != backupOf(updated) {
		known = slices.DeleteFunc(known, func(warning string) bool { return warning == warningBackup })
	}
	return slices.DeleteFunc(Warnings(updated), func(warning string) bool { return slices.Contains(known, warning) })
}

// warnOfInstances tells what happens when one instance is lost: the worst of it only.
func warnOfInstances(s *mysqlv1.MySQLClusterSpec) string {
	replicas := replicasOf(s)
	least := min(replicas, 2) // the operator's default
	if s.Replication.MinInSync != nil {
		least = *s.Replication.MinInSync
	}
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

// warnOfImage tells of a version that nobody should run, of an image that may be another one tomorrow, or that hides its series from the rule about it.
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

func warnOfMemory(s *mysqlv1.MySQLClusterSpec) string {
	if _, ok := s.Resources.Limits[corev1.ResourceMemory]; ok {
		return ""
	}
	return warningMemory
}

func warnOfDeletion(s *mysqlv1.MySQLClusterSpec) string {
	if s.DeletionPolicy == mysqlv1.DeletionDelete {
		return warningDelete
	}
	return ""
}

// backupOf returns spec.backup of v1alpha1 as the v1 object keeps it; empty: there is none.
func backupOf(c *mysqlv1.MySQLCluster) string { return c.Annotations[naming.AnnotationV1Alpha1Backup] }

// warnOfBackup: who asks for backups and hears nothing believes that there are some.
func warnOfBackup(c *mysqlv1.MySQLCluster) string {
	if backupOf(c) != "" {
		return warningBackup
	}
	return ""
}
