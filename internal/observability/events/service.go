// SPDX-License-Identifier: Apache-2.0

package events

import mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"

// ReasonServiceTypeReverted is the reason of ServiceTypeReverted.
const ReasonServiceTypeReverted mysqlv1.Reason = "ServiceTypeReverted"

// ServiceTypeReverted is recorded when the operator reverts a direct change to the type of one of its Services.
func ServiceTypeReverted(service, changedTo string) Event {
	return warning(ReasonServiceTypeReverted, "Apply",
		"Reverted the change of Service %s to type %s; set the type in spec.services.rw or spec.services.ro instead", service, changedTo)
}
