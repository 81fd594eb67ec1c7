// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"slices"

	"k8s.io/apimachinery/pkg/util/validation/field"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

const messageOwnTLSSecret = "the operator writes a Secret with this name; store the certificate in another one, for example <name>-server"

// validateTLSSecret rejects the operator's Secrets. cert-manager and the operator would overwrite each other's keys.
func validateTLSSecret(cluster string, ref *mysqlv1.ObjectReference, path *field.Path) field.ErrorList {
	if ref == nil || !slices.Contains(naming.ClusterSecrets(cluster), ref.Name) {
		return nil
	}
	return field.ErrorList{field.Invalid(path.Child("name"), ref.Name, messageOwnTLSSecret)}
}
