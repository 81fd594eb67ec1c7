// SPDX-License-Identifier: Apache-2.0

package accesspolicy

import (
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/admission/access"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// policySpec spells out the API's defaults, so that it equals what is stored. It matches no subresource and no
// deletion, so status writes, failovers and deletions never evaluate it.
func policySpec() admissionregistrationv1.ValidatingAdmissionPolicySpec {
	spec := admissionregistrationv1.ValidatingAdmissionPolicySpec{
		FailurePolicy: new(admissionregistrationv1.Fail),
		MatchConstraints: &admissionregistrationv1.MatchResources{
			NamespaceSelector: &metav1.LabelSelector{}, ObjectSelector: &metav1.LabelSelector{},
			MatchPolicy: new(admissionregistrationv1.Equivalent),
			ResourceRules: []admissionregistrationv1.NamedRuleWithOperations{{
				Operations: []admissionregistrationv1.OperationType{admissionregistrationv1.Create, admissionregistrationv1.Update},
				APIGroups:  []string{naming.Group}, APIVersions: []string{mysqlv1.GroupVersion.Version},
				Resources: access.Resources(), Scope: new(admissionregistrationv1.NamespacedScope),
			}},
		},
	}
	for _, v := range access.Variables() {
		spec.Variables = append(spec.Variables, admissionregistrationv1.Variable{Name: v.Name, Expression: v.Expression})
	}
	for _, rule := range access.Rules() {
		spec.Validations = append(spec.Validations, admissionregistrationv1.Validation{
			Expression: rule.Expression(), Message: rule.Message(), Reason: new(metav1.StatusReasonForbidden),
		})
	}
	return spec
}

func bindingSpec() admissionregistrationv1.ValidatingAdmissionPolicyBindingSpec {
	return admissionregistrationv1.ValidatingAdmissionPolicyBindingSpec{
		PolicyName: naming.AccessPolicy, ValidationActions: []admissionregistrationv1.ValidationAction{admissionregistrationv1.Deny},
	}
}
