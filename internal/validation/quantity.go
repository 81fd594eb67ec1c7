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

// endless is a quantity that must not be read, such as 1e-999999999, nor written, such as 1 with a million zeros: Kubernetes' own code
// takes hours for it, cannot be ended, and needs more memory than the operator has. The operator would do so again after each start.
var oversizedQuantity = regexp.MustCompile(`^[-+.0-9]*[eE][-+]?[0-9]{3}|^[-+.0-9]{65}`)

// ReadSpec reads a spec that the definition of MySQLCluster has not judged, or not for certain: what a conversion made, and what anybody may have
// sent to a webhook. One endless quantity, or one field of another type, that is stored keeps the operator from reading any cluster.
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

// quantityFields are the fields of a MySQLCluster and of a PodSpec that are quantities, or maps of them.
func quantityFields() []string {
	return []string{"divisor", "limits", "maxSize", "overhead", "requests", "size", "sizeLimit"}
}

// hasOversizedQuantity looks for an endless quantity in the field name of a spec, as JSON has it, and in all below. Other strings may look the same: a
// UID, or a hash. A number that is none in JSON's text is harmless: whoever read it into value has cut its exponent to three digits.
func hasOversizedQuantity(name string, value any) bool {
	switch value := value.(type) {
	case string:
		return slices.Contains(quantityFields(), name) && oversizedQuantity.MatchString(strings.TrimSpace(value)) // as the code for quantities does
	case []any:
		return slices.ContainsFunc(value, func(item any) bool { return hasOversizedQuantity(name, item) })
	case map[string]any:
		for key, item := range value {
			if slices.Contains(quantityFields(), name) {
				key = name // limits and the like are maps of quantities
			}
			if hasOversizedQuantity(key, item) {
				return true
			}
		}
	}
	return false
}
