// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"math"

	"k8s.io/apimachinery/pkg/util/validation/field"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	backupspec "github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

const warningEndOfLife = "spec.version: MySQL 8.0 is past its end of life and gets no security fixes; " +
	"upgrade by setting an 8.4 version, and then a 9.7 version (docs/upgrades.md)"

func warnOfEndOfLife(s *mysqlv1.MySQLClusterSpec) string {
	if Series(s) == version.Series80 {
		return warningEndOfLife
	}
	return ""
}

// warnOfSeriesUpgrade describes the point of no return of an update that starts an upgrade to the next series.
func warnOfSeriesUpgrade(old, updated *mysqlv1.MySQLCluster) []string {
	data, started := DataVersion(old)
	to, known := RequestedVersion(&updated.Spec)
	if !started || !known || !to.Upgrades(data) || Series(&old.Spec) == to.Series() {
		return warnOfWayBack(old, updated)
	}
	warning := "spec.version: the upgrade from MySQL " + data.Series() + " to " + to.Series()
	if why := WhyNoWayBack(&updated.Spec); why != "" {
		warning += " cannot be undone once an upgraded instance is the primary, because " + why
	} else {
		warning += " can be undone only while the condition WayBack is True, for the period of updateStrategy.wayBack"
	}
	if _, enabled := backupspec.ForCluster(updated); !enabled {
		warning += "; no backup is taken first, because spec.backup is not set"
	}
	return []string{warning}
}

// RequestedVersion returns the MySQL version that a spec requests. If only the series is known, as in mysql:8.4, the
// patch is higher than any real one. ok is false if only the image's content determines the series.
func RequestedVersion(s *mysqlv1.MySQLClusterSpec) (v version.MySQL, ok bool) {
	v, err := version.ParseMySQL(Series(s) + ".0")
	if err != nil {
		return version.MySQL{}, false
	}
	exact, known := version.ParseImage(s.Image)
	if imageSeries(s.Image) == "" {
		exact, err = version.ParseMySQL(s.Version)
		known = err == nil
	}
	if known {
		return exact, true
	}
	v.Patch = math.MaxUint16
	return v, true
}

// DataVersion returns the MySQL version of a cluster's data. ok is false until its primary has started.
func DataVersion(c *mysqlv1.MySQLCluster) (v version.MySQL, ok bool) {
	if c.Status.MySQL == nil {
		return version.MySQL{}, false
	}
	v, err := version.ParseMySQL(c.Status.MySQL.Version)
	return v, err == nil
}

// validateVersionChange compares a new version with the data and not with the old spec. Otherwise a failed upgrade
// could not be reverted, and two quick edits could skip a series. The CRD has the same rule for the series.
func validateVersionChange(old, updated *mysqlv1.MySQLCluster, spec *field.Path) field.ErrorList {
	from, fromKnown := RequestedVersion(&old.Spec)
	to, toKnown := RequestedVersion(&updated.Spec)
	if !toKnown || from == to || to.Series() == old.Status.WayBack().Series {
		return nil
	}
	path, value := spec.Child("version"), updated.Spec.Version
	if imageSeries(updated.Spec.Image) != "" {
		path, value = spec.Child("image"), updated.Spec.Image
	}
	data, started := DataVersion(old)
	if !started {
		if fromKnown && from.Series() != to.Series() {
			return field.ErrorList{field.Invalid(path, value, messageSeriesChange)}
		}
		return nil
	}
	if err := version.CheckChange(data, to); err != nil {
		return field.ErrorList{field.Invalid(path, value, err.Error())}
	}
	return nil
}
