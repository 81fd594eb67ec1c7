// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/validation/field"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

// ValidateTableRestore returns the errors in a MySQLTableRestore that its CRD does not find.
func ValidateTableRestore(r *mysqlv1.MySQLTableRestore, now time.Time) field.ErrorList {
	path := field.NewPath("spec")
	errs := slices.Concat(
		validateClusterRef(r.Spec.MySQLClusterRef, r.Namespace, path.Child("mysqlClusterRef")),
		validateTarget(r.Spec.Target, now, path.Child("target")),
	)
	if target := r.Spec.Target; target != nil {
		if at, err := time.Parse(time.RFC3339Nano, target.Time); err == nil && at.IsZero() { // it would mean no target
			errs = append(errs, field.Invalid(path.Child("target", "time"), target.Time, "is before every backup"))
		}
	}
	for i, object := range r.Spec.Objects {
		path := path.Child("objects").Index(i)
		errs = append(errs, validateRestoreObject(object, path)...)
		if slices.ContainsFunc(r.Spec.Objects[:i], func(other mysqlv1.RestoreObject) bool { return sameDestination(object, other) }) {
			errs = append(errs, field.Forbidden(path, "an earlier entry restores to the same place; remove one of them, "+
				"or set asDatabase or asTable"))
		}
	}
	return errs
}

func sameDestination(a, b mysqlv1.RestoreObject) bool {
	return cmp.Or(a.AsDatabase, a.Database) == cmp.Or(b.AsDatabase, b.Database) &&
		(a.Table == "" || b.Table == "" || cmp.Or(a.AsTable, a.Table) == cmp.Or(b.AsTable, b.Table))
}

func validateRestoreObject(o mysqlv1.RestoreObject, path *field.Path) (errs field.ErrorList) {
	if o.Table == "" && o.AsTable != "" {
		errs = append(errs, field.Forbidden(path.Child("asTable"), "needs table; use asDatabase to rename a database"))
	}
	for _, f := range [][2]string{{"database", o.Database}, {"asDatabase", o.AsDatabase}, {"table", o.Table}, {"asTable", o.AsTable}} {
		const lastOfBasicPlane = 0xFFFF
		if strings.HasSuffix(f[1], " ") || strings.ContainsFunc(f[1], func(r rune) bool { return r == 0 || r > lastOfBasicPlane }) {
			errs = append(errs, field.Invalid(path.Child(f[0]), f[1],
				"a MySQL name cannot end with a space, or contain NUL or a character above U+FFFF"))
		}
	}
	for _, f := range [][2]string{{"database", o.Database}, {"asDatabase", o.AsDatabase}} {
		name := strings.ToLower(f[1])
		if slices.Contains([]string{"mysql", "sys", "information_schema", "performance_schema"}, name) || strings.HasPrefix(name, "_keelson_") {
			errs = append(errs, field.Invalid(path.Child(f[0]), f[1],
				"belongs to MySQL or to the operator; to read its earlier state, restore into a new cluster"))
		}
	}
	return errs
}
