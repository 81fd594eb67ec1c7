// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

const keyBufferPool = "innodb_buffer_pool_size"

// checkedEntries returns the settings that no other rule rejects and that mysqld must know.
func checkedEntries(s *mysqlv1.MySQLClusterSpec) []mycnf.Entry {
	entries, _ := mycnf.Parse(s.MySQL.Config, s.MySQL.MyCnf)
	return slices.DeleteFunc(entries, func(e mycnf.Entry) bool {
		return mycnf.Owned(e.Name) || e.NeedsKeyring() || e.Loose && e.Name != keyBufferPool
	})
}

// variableError omits the value and the line number, so that editing either does not make it a new error.
func variableError(e mycnf.Entry, message string) *field.Error {
	path := field.NewPath("spec", "mysql", "myCnf")
	if e.Line == 0 {
		path = field.NewPath("spec", "mysql", "config").Key(e.Key)
	}
	return field.Invalid(path, field.OmitValueType{}, message)
}

// validateVariables rejects settings with which mysqld cannot run. An earlier release accepted them, so an update is
// refused only for the errors that it introduces.
func validateVariables(s *mysqlv1.MySQLClusterSpec) field.ErrorList {
	errs := keyringErrors(s)
	for _, e := range checkedEntries(s) {
		if problem := variableProblem(s, e.Name); problem != "" {
			errs = append(errs, variableError(e, problem+variableRemedy(Series(s), e.Name)))
		}
		if left, known := memoryLeft(s, e); known && left <= 0 {
			errs = append(errs, variableError(e, fmt.Sprintf("%s = %s does not fit into the memory limit of %s, so mysqld would be "+
				"OOM-killed; raise resources.limits.memory, or remove the variable and the operator sizes the buffer pool",
				e.Name, e.Value, s.Resources.Limits.Memory())))
		}
	}
	return errs
}

// keyringErrors rejects encryption by MySQL, also with the prefix loose_, which hides only an unknown name.
func keyringErrors(s *mysqlv1.MySQLClusterSpec) field.ErrorList {
	var errs field.ErrorList
	entries, _ := mycnf.Parse(s.MySQL.Config, s.MySQL.MyCnf)
	for _, e := range entries {
		if e.NeedsKeyring() {
			errs = append(errs, variableError(e, e.Name+" needs a MySQL keyring, which the operator does not set up; "+
				"remove it, and use a StorageClass that encrypts its volumes"))
		}
	}
	return errs
}

// variableProblem returns why mysqld would certainly not start with a key, or "".
func variableProblem(s *mysqlv1.MySQLClusterSpec, key string) string {
	if mycnf.NeedsOtherBuild(key) && s.Image == "" {
		return "the official MySQL image is built without " + key + ", so mysqld would not start"
	}
	series := Series(s)
	switch mycnf.Lookup(series, key) {
	case mycnf.PresenceRemoved:
		return fmt.Sprintf("MySQL %s no longer has the variable %s", series, key)
	case mycnf.PresenceRuntimeOnly:
		return fmt.Sprintf("MySQL %s does not accept the variable %s in an option file", series, key)
	case mycnf.PresenceUnknown:
		if catalogCovers(s) {
			return fmt.Sprintf("MySQL %s has no variable %s", s.Version, key)
		}
	case mycnf.PresenceKnown, mycnf.PresenceUnchecked:
	}
	return ""
}

// catalogCovers reports whether the catalog has every option of the server that a spec selects. A custom image or a
// later patch release may have more.
func catalogCovers(s *mysqlv1.MySQLClusterSpec) bool {
	v, err := version.ParseMySQL(s.Version)
	return s.Image == "" && err == nil && mycnf.CatalogCovers(v)
}

func variableRemedy(series, key string) string {
	if other := mycnf.Suggest(series, key); other != "" {
		return "; remove it, or use " + other
	}
	return "; remove it"
}

// memoryLeft returns the part of the memory limit that is not buffer pool, if the entry sets the size of the pool.
func memoryLeft(s *mysqlv1.MySQLClusterSpec, e mycnf.Entry) (bytes int64, known bool) {
	pool, isNumber := mycnf.ParseNumber(e.Value)
	limit, limited := s.Resources.Limits[corev1.ResourceMemory]
	if e.Name != keyBufferPool || !isNumber || !limited {
		return 0, false
	}
	return limit.Value() - pool, true
}

// variableWarnings names the settings with which mysqld may not run.
func variableWarnings(s *mysqlv1.MySQLClusterSpec) []string {
	var out []string
	series := Series(s)
	for _, e := range checkedEntries(s) {
		if mycnf.NeedsOtherBuild(e.Name) && s.Image != "" {
			out = append(out, "spec.mysql: the official MySQL image is built without "+e.Name+
				", and mysqld will not start unless this image has it; remove it")
		} else if mycnf.Lookup(series, e.Name) == mycnf.PresenceUnknown && !catalogCovers(s) {
			out = append(out, fmt.Sprintf("spec.mysql: %s is not a known variable of MySQL %s, and mysqld will not start unless this image has it%s",
				e.Name, series, variableRemedy(series, e.Name)))
		}
	}
	return out
}
