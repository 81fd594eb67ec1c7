// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"fmt"
	"maps"
	"regexp"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/revision"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/mysql/timezone"
)

const maxConfigKeys = 128

const messageFixedSettings = "lower_case_table_names and innodb_page_size cannot be changed after the cluster is created, " +
	"because they are stored in the data; keep them, or create a new cluster and import a dump"

// validateConfig returns the errors in mysql.config and mysql.myCnf that no release has accepted.
func validateConfig(s *mysqlv1.MySQLSpec, path *field.Path) field.ErrorList {
	errs := settingErrors(s, path, func(p mycnf.Problem) bool { return !p.Tolerated })
	if len(s.Config) > maxConfigKeys {
		errs = append(errs, field.Invalid(path.Child("config"), len(s.Config), messageConfigCount))
	}
	return errs
}

// validateSettings rejects settings that an earlier release may have accepted. It is not part of Validate, which would
// stop the operator from updating such a cluster after an upgrade. The owned keys are omitted from its my.cnf instead.
func validateSettings(s *mysqlv1.MySQLSpec, path *field.Path) field.ErrorList {
	return settingErrors(s, path, func(p mycnf.Problem) bool { return p.Tolerated })
}

func settingErrors(s *mysqlv1.MySQLSpec, path *field.Path, wanted func(mycnf.Problem) bool) field.ErrorList {
	var errs field.ErrorList
	_, problems := mycnf.Parse(s.Config, s.MyCnf)
	for _, p := range problems {
		if wanted(p) {
			errs = append(errs, entryError(p.Entry, path, p.Message))
		}
	}
	return errs
}

// entryError reports an error at the key or the line that an entry comes from. path is that of spec.mysql.
func entryError(e mycnf.Entry, path *field.Path, message string) *field.Error {
	if e.Line == 0 {
		return field.Invalid(path.Child("config").Key(e.Key), e.Value, message)
	}
	return field.Invalid(path.Child("myCnf"), e.Key, fmt.Sprintf("line %d: %s", e.Line, message))
}

var zoneOffset = regexp.MustCompile(`^([+-](0?\d|1[0-3]):[0-5]\d|\+14:00)$`)

// validateDefaultZone rejects a default_time_zone with which mysqld would not start.
func validateDefaultZone(s *mysqlv1.MySQLSpec, path *field.Path) field.ErrorList {
	entries, _ := mycnf.Parse(s.Config, s.MyCnf)
	for _, e := range entries {
		valid := strings.EqualFold(e.Value, "SYSTEM") || zoneOffset.MatchString(e.Value)
		if e.Name == "default_time_zone" && !valid && !timezone.Known(e.Value) {
			return field.ErrorList{entryError(e, path, fmt.Sprintf(
				"unknown time zone %q: use a name such as Europe/Berlin or UTC, or an offset such as +01:00", e.Value))}
		}
	}
	return nil
}

// validateSettingsChange rejects a change of the settings that are stored in the data directory, and a new unknown
// time zone. An existing one may be in tables that an administrator has loaded. A return to the running values is
// accepted, because a change may have been stored while the webhook was unreachable.
func validateSettingsChange(old *mysqlv1.MySQLCluster, updated *mysqlv1.MySQLSpec, path *field.Path) field.ErrorList {
	errs := Introduced(validateDefaultZone(&old.Spec.MySQL, path), validateDefaultZone(updated, path))
	same := func(s mysqlv1.MySQLSpec) bool {
		return maps.Equal(mycnf.Fixed(mycnf.Merge(s.Config, s.MyCnf)), mycnf.Fixed(mycnf.Merge(updated.Config, updated.MyCnf)))
	}
	if !same(old.Spec.MySQL) && !same(revision.Effective(old).Spec.MySQL) {
		errs = append(errs, field.Forbidden(path, messageFixedSettings))
	}
	return errs
}
