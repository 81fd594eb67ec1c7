// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/util/validation/field"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

// validateTransition rejects changes that are not supported on an existing cluster. The CRD has the same rules.
func validateTransition(old, updated *mysqlv1.MySQLClusterSpec, path *field.Path) field.ErrorList {
	var errs field.ErrorList
	if old.Bootstrap != nil && !equality.Semantic.DeepEqual(old.Bootstrap, updated.Bootstrap) {
		errs = append(errs, field.Forbidden(path.Child("bootstrap"), messageBootstrapChange))
	}
	return errs
}

const warningReplacement = "spec.storage: every instance will be re-cloned onto a new volume, the primary last; " +
	"the UpToDate condition reports the progress, or that the data would not fit"

// StorageWarnings warns that an update replaces the volumes, because a smaller size may be a typo.
func StorageWarnings(old, updated *mysqlv1.MySQLCluster) []string {
	before, after := old.Spec.Storage, updated.Spec.Storage
	moves := after.StorageClassName != nil && !equality.Semantic.DeepEqual(before.StorageClassName, after.StorageClassName)
	if moves || after.Size.Cmp(before.Size) < 0 {
		return []string{warningReplacement}
	}
	return nil
}
