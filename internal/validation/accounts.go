// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"cmp"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/grants"
)

// ValidateUser checks what the CRD cannot. owner is the application's account of the cluster, or "" if it is unknown.
func ValidateUser(user *mysqlv1.MySQLUser, owner string) field.ErrorList {
	path, name := field.NewPath("spec"), cmp.Or(user.Spec.Name, user.Name)
	errs := append(validateClusterRef(user.Spec.MySQLClusterRef, user.Namespace, path.Child("mysqlClusterRef")),
		validateCharacters(name, path.Child("name"))...)
	if err := grants.CheckUser(name, owner); err != nil {
		errs = append(errs, field.Forbidden(path.Child("name"), err.Error()))
	}
	for i, g := range user.Spec.Grants {
		at := path.Child("grants").Index(i)
		errs = append(errs, validateDatabaseName(string(g.Database), at.Child("database"))...)
		errs = append(errs, validateCharacters(g.Table, at.Child("table"))...)
	}
	return errs
}

// ValidateDatabase checks what the CRD cannot.
func ValidateDatabase(database *mysqlv1.MySQLDatabase) field.ErrorList {
	path, spec := field.NewPath("spec"), database.Spec
	errs := append(validateClusterRef(spec.MySQLClusterRef, database.Namespace, path.Child("mysqlClusterRef")),
		validateDatabaseName(string(spec.Name), path.Child("name"))...)
	characterSetOf := func(name string) string {
		set, _, _ := strings.Cut(name, "_")
		return strings.Replace(set, "utf8mb3", "utf8", 1)
	}
	if spec.CharacterSet != "" && spec.Collation != "" && characterSetOf(spec.Collation) != characterSetOf(spec.CharacterSet) {
		errs = append(errs, field.Invalid(path.Child("collation"), spec.Collation,
			"does not belong to character set "+spec.CharacterSet+"; change one of them, or remove characterSet"))
	}
	return errs
}

// validateDatabaseName accepts an omitted name.
func validateDatabaseName(name string, path *field.Path) field.ErrorList {
	if err := grants.CheckDatabase(name); name != "" && err != nil {
		return field.ErrorList{field.Forbidden(path, err.Error())}
	}
	return validateCharacters(name, path)
}

func validateCharacters(name string, path *field.Path) field.ErrorList {
	const lastAllowed = '\uffff'
	if strings.ContainsFunc(name, func(r rune) bool { return r > lastAllowed }) {
		return field.ErrorList{field.Invalid(path, name, "MySQL names cannot contain characters above U+FFFF, such as emoji")}
	}
	return nil
}
