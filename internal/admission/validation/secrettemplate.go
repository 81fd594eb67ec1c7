// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"maps"
	"slices"

	metav1validation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	utilvalidation "k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/accounts/secrettemplate"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

func validateSecretTemplate(t *mysqlv1.SecretTemplate, path *field.Path) field.ErrorList {
	if t == nil {
		return nil
	}
	errs := slices.Concat(
		validateKeys(t.Labels, path.Child("labels"), messageLabels, naming.IsOperatorLabel),
		metav1validation.ValidateLabels(t.Labels, path.Child("labels")),
		validateAnnotations(t.Annotations, path.Child("annotations")),
	)
	for _, key := range slices.Sorted(maps.Keys(t.Data)) {
		for _, message := range utilvalidation.IsConfigMapKey(key) {
			errs = append(errs, field.Invalid(path.Child("data"), key, message))
		}
	}
	if err := secrettemplate.Check(t.Data); err != nil {
		errs = append(errs, field.Invalid(path.Child("data"), field.OmitValueType{}, err.Error()))
	}
	return errs
}
