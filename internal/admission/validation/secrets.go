// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"sigs.k8s.io/json"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// validateSecrets rejects any reference to the operator's Secrets. Otherwise a user who may only edit clusters could
// read the CA key from a sidecar and issue a certificate with the operator's identity.
func validateSecrets(cluster string, raw *runtime.RawExtension, path *field.Path) field.ErrorList {
	var pod any
	if raw == nil || json.UnmarshalCaseSensitivePreserveInts(raw.Raw, &pod) != nil {
		return nil // validatePodSpec reports invalid JSON
	}
	own := []string{
		naming.SecretCA(cluster), naming.SecretTLS(cluster), naming.SecretInternal(cluster), naming.SecretBackup(cluster),
		naming.SecretLoader(cluster), naming.SecretImporter(cluster),
	}
	return findSecrets(own, "", pod, path)
}

// findSecrets searches the JSON value of the field name recursively for Secret references. It matches by field name,
// because each volume type has its own: secretName, or name in secret, secretRef, secretKeyRef or nodePublishSecretRef.
func findSecrets(own []string, name string, value any, path *field.Path) field.ErrorList {
	var errs field.ErrorList
	switch value := value.(type) {
	case string:
		if isSecret(name) && slices.Contains(own, value) {
			errs = append(errs, field.Forbidden(path, messageSecret))
		}
	case []any:
		for i, item := range value {
			errs = append(errs, findSecrets(own, "", item, path.Index(i))...)
		}
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(value)) {
			holder := key
			if key == "name" {
				holder = name // the parent field identifies the kind of reference
			}
			errs = append(errs, findSecrets(own, holder, value[key], path.Child(key))...)
		}
	}
	return errs
}

// isSecret reports whether a field names a Secret. secretProviderClass names another kind of object.
func isSecret(name string) bool {
	return strings.Contains(strings.ToLower(name), "secret") && name != "secretProviderClass"
}
