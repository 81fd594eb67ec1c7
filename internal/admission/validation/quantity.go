// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	kjson "sigs.k8s.io/json"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

// oversizedQuantity matches a quantity that is unsafe to parse (1e-999999999) or to format (a million digits).
// Kubernetes' quantity code takes hours for these, cannot be canceled, and exceeds the operator's memory limit, again
// after every restart.
var oversizedQuantity = regexp.MustCompile(`^[-+.0-9]*[eE][-+]?[0-9]{3}|^[-+.0-9]{65}`)

// ReadSpec decodes a spec that the CRD schema may not have validated: the result of a conversion, or a webhook request.
// One stored object with an oversized quantity or a mistyped field would stop the operator from reading any cluster.
func ReadSpec(from any) (*mysqlv1.MySQLClusterSpec, error) {
	if hasOversizedQuantity("", from) {
		return nil, errors.New(messageOversizedQuantity)
	}
	text, err := json.Marshal(from)
	if err != nil {
		return nil, fmt.Errorf("write spec: %w", err)
	}
	spec := &mysqlv1.MySQLClusterSpec{}
	if err := kjson.UnmarshalCaseSensitivePreserveInts(text, spec); err != nil {
		return nil, fmt.Errorf("read spec: %w", err)
	}
	return spec, nil
}

// quantityFields returns the fields of a MySQLCluster and a PodSpec that are quantities or maps of quantities.
func quantityFields() []string {
	return []string{"cpu", "divisor", "limits", "maxSize", "memory", "overhead", "requests", "size", "sizeLimit", "volumeSize"}
}

// hasOversizedQuantity searches the JSON value of the field name recursively. It checks only quantity fields, because a
// UID or a hash can look the same. JSON numbers are safe, because decoding has limited their exponent to three digits.
func hasOversizedQuantity(name string, value any) bool {
	switch value := value.(type) {
	case string:
		// Kubernetes' quantity parser also trims whitespace.
		return slices.Contains(quantityFields(), name) && oversizedQuantity.MatchString(strings.TrimSpace(value))
	case []any:
		return slices.ContainsFunc(value, func(item any) bool { return hasOversizedQuantity(name, item) })
	case map[string]any:
		for key, item := range value {
			if slices.Contains(quantityFields(), name) {
				key = name // limits and similar fields are maps of quantities
			}
			if hasOversizedQuantity(key, item) {
				return true
			}
		}
	}
	return false
}
