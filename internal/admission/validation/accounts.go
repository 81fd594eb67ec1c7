// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/validation/field"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/accounts/grants"
	"github.com/keelson-dev/mysql-operator/internal/accounts/tenancy"
)

// ValidateUser checks what the CRD cannot. owner is the application's account of the cluster, or "" if it is unknown.
func ValidateUser(user *mysqlv1.MySQLUser, owner string) field.ErrorList {
	path, name := field.NewPath("spec"), cmp.Or(user.Spec.Name, user.Name)
	errs := slices.Concat(validateTenant(user.Spec.MySQLClusterRef, user.Namespace, name), validateCharacters(name, path.Child("name")),
		validateGrants(user.Spec.Grants, path.Child("grants")), validateSecretTemplate(user.Spec.SecretTemplate, path.Child("secretTemplate")))
	if err := grants.CheckUser(name, owner); err != nil {
		errs = append(errs, field.Forbidden(path.Child("name"), err.Error()))
	}
	if _, err := UserExpiry(user); err != nil {
		errs = append(errs, err)
	}
	return errs
}

// UserExpiry returns spec.expiryTime, or the zero time without one. An early date is refused, because it could be taken
// for no expiry.
func UserExpiry(user *mysqlv1.MySQLUser) (time.Time, *field.Error) {
	text := user.Spec.ExpiryTime
	if text == "" {
		return time.Time{}, nil
	}
	at, err := time.Parse(time.RFC3339, strings.ToUpper(text)) // the CRD's format allows lower case
	if err != nil || at.Unix() <= 0 {
		return time.Time{}, field.Invalid(field.NewPath("spec", "expiryTime"), text,
			"must be a time after the start of 1970 with its time zone, such as 2027-03-01T18:00:00Z; remove the field for no expiry")
	}
	return at, nil
}

// UserWarnings points out a grant that reads everything, which may be a grant whose database was forgotten, and a host
// that may lock a binlog consumer out.
func UserWarnings(user *mysqlv1.MySQLUser) (warnings []string) {
	has := func(name string) bool {
		return grants.Server{}.Gives(tenancy.Grants(user.Spec.Grants), grants.Privilege{Name: name})
	}
	if has("SELECT") {
		warnings = append(warnings, "spec.grants: SELECT without database or databasePattern can read every database, including the password hashes in mysql")
	}
	if has(grants.ReplicationSlave) && cmp.Or(user.Spec.Host, "%") != "%" {
		warnings = append(warnings, "spec.host: a binlog consumer can log in only if this admits the instances' pods too; "+
			"otherwise recreate the MySQLUser without it, and use a NetworkPolicy")
	}
	return warnings
}

func validateGrants(list []mysqlv1.Grant, path *field.Path) (errs field.ErrorList) {
	for i, g := range tenancy.Grants(list) {
		at, target := path.Index(i), "database"
		if g.Pattern != "" {
			target = "databasePattern"
		}
		if err := g.CheckTarget(); err != nil {
			errs = append(errs, field.Forbidden(at.Child(target), err.Error()))
		}
		if err := g.CheckPrivileges(); err != nil {
			errs = append(errs, field.Forbidden(at.Child("privileges"), err.Error()))
		}
		errs = slices.Concat(errs, validateCharacters(g.Database, at.Child("database")), validateCharacters(g.Table, at.Child("table")))
	}
	return errs
}

// ValidateDatabase checks what the CRD cannot.
func ValidateDatabase(database *mysqlv1.MySQLDatabase) field.ErrorList {
	path, spec := field.NewPath("spec"), database.Spec
	errs := append(validateTenant(spec.MySQLClusterRef, database.Namespace, cmp.Or(string(spec.Name), database.Name)),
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
