// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"slices"

	metav1validation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/monitoring"
)

const messageOperatorAlert = "this alert is about the operator, not about one cluster: silence it in Alertmanager"

// validateAlerting checks spec.monitoring.labels and disabledAlerts. It applies only at admission: the operator ignores
// a wrong entry, so that a typo does not stop it from updating the cluster.
func validateAlerting(m *mysqlv1.MonitoringSpec, path *field.Path) field.ErrorList {
	labels := path.Child("labels")
	errs := slices.Concat(validateKeys(m.Labels, labels, messageLabels, naming.IsOperatorLabel), metav1validation.ValidateLabels(m.Labels, labels))
	known := monitoring.Names(monitoring.Cluster{}.Alerts())
	for i, name := range m.DisabledAlerts {
		at := path.Child("disabledAlerts").Index(i)
		switch {
		case slices.Contains(known, name):
		case slices.Contains(monitoring.Names(monitoring.OperatorAlerts()), name):
			errs = append(errs, field.Invalid(at, name, messageOperatorAlert))
		default:
			errs = append(errs, field.NotSupported(at, name, slices.Sorted(slices.Values(known))))
		}
	}
	return errs
}
