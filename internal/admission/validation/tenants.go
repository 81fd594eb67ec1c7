// SPDX-License-Identifier: Apache-2.0

package validation

import (
	metav1validation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	utilvalidation "k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/accounts/grants"
	"github.com/keelson-dev/mysql-operator/internal/accounts/tenancy"
)

func validateAllowedNamespaces(list []mysqlv1.AllowedNamespaces, path *field.Path) (errs field.ErrorList) {
	for i, entry := range list {
		at := path.Index(i)
		errs = append(errs, metav1validation.ValidateLabelSelector(entry.Selector, metav1validation.LabelSelectorValidationOptions{}, at.Child("selector"))...)
		errs = append(errs, validateGrants(entry.AllowedGrants, at.Child("allowedGrants"))...)
	}
	return errs
}

// validateTenant checks a user or a database if its cluster is in another namespace. name is its name in MySQL.
func validateTenant(ref mysqlv1.ClusterReference, namespace, name string) (errs field.ErrorList) {
	if !tenancy.IsTenant(ref, namespace) {
		return nil
	}
	for _, message := range utilvalidation.IsDNS1123Label(ref.Namespace) {
		errs = append(errs, field.Invalid(field.NewPath("spec", "mysqlClusterRef", "namespace"), ref.Namespace, message))
	}
	if err := grants.CheckTenantName(name); err != nil {
		errs = append(errs, field.Forbidden(field.NewPath("spec", "name"), err.Error()))
	}
	return errs
}

// ValidateClusterChange rejects moving an applied user or database to a cluster in another namespace. The CRD cannot,
// because its rules do not see the namespace of the object, which is the default.
func ValidateClusterChange(old, updated mysqlv1.ClusterReference, namespace string) field.ErrorList {
	if tenancy.Cluster(old, namespace) == tenancy.Cluster(updated, namespace) {
		return nil
	}
	return field.ErrorList{field.Forbidden(field.NewPath("spec", "mysqlClusterRef", "namespace"), "mysqlClusterRef is immutable; create another object")}
}
