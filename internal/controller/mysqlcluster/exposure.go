// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube"
)

// withExposure sets or removes the condition NetworkRestricted. It leaves it unchanged if the policy was not written.
func withExposure(list []metav1.Condition, s *scope) []metav1.Condition {
	e := s.found.exposure
	if e == nil {
		return list
	}
	if len(e.Others) == 0 {
		list = slices.Clone(list)
		meta.RemoveStatusCondition(&list, string(mysqlv1.ConditionNetworkRestricted))
		return list
	}
	c := kube.Condition{
		Type: mysqlv1.ConditionNetworkRestricted, Status: metav1.ConditionTrue, Reason: mysqlv1.ReasonOtherPolicy,
		Message: "NetworkPolicy " + e.Others[0] + " selects the instances, so clients and scrapers can connect only if " +
			"spec.networkPolicy or a policy of yours admits them",
	}
	if e.KeepsMySQLOpen {
		c.Status, c.Reason = metav1.ConditionFalse, mysqlv1.ReasonOpenToAllSources
		c.Message = "all sources can reach MySQL although NetworkPolicy " + e.Others[0] + " selects the instances; list your " +
			"applications in spec.networkPolicy.clients"
	}
	return kube.SetCondition(list, c, s.cluster.Generation, s.now)
}
