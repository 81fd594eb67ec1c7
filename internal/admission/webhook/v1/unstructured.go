// SPDX-License-Identifier: Apache-2.0

package v1

import (
	"context"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/admission/validation"
)

// unstructuredValidator decodes objects safely for a Validator. Any pod that reaches the webhook port can send an
// object that the CRD would reject, and decoding an oversized quantity directly would hang each operator replica for
// hours.
type unstructuredValidator struct{ Validator }

var _ admission.Validator[*unstructured.Unstructured] = unstructuredValidator{}

// ValidateCreate validates a new cluster.
func (j unstructuredValidator) ValidateCreate(ctx context.Context, object *unstructured.Unstructured) (admission.Warnings, error) {
	cluster, err := read(object)
	if err != nil {
		return nil, err
	}
	return j.Validator.ValidateCreate(ctx, cluster)
}

// ValidateUpdate validates an update. An unreadable spec may be repaired, or left unchanged so that the finalizer can
// be removed.
func (j unstructuredValidator) ValidateUpdate(ctx context.Context, old, updated *unstructured.Unstructured) (admission.Warnings, error) {
	before, err := read(old)
	switch {
	case err != nil && equality.Semantic.DeepEqual(old.Object["spec"], updated.Object["spec"]):
		return nil, nil
	case err != nil:
		return j.ValidateCreate(ctx, updated)
	}
	cluster, err := read(updated)
	if err != nil {
		return nil, err
	}
	return j.Validator.ValidateUpdate(ctx, before, cluster)
}

// ValidateDelete reads only spec.deletionProtection, so that an object with an unreadable spec can be deleted.
func (j unstructuredValidator) ValidateDelete(ctx context.Context, object *unstructured.Unstructured) (admission.Warnings, error) {
	cluster := &mysqlv1.MySQLCluster{Namespace: object.GetNamespace(), Name: object.GetName()}
	cluster.Spec.DeletionProtection, _, _ = unstructured.NestedBool(object.Object, "spec", "deletionProtection")
	return j.Validator.ValidateDelete(ctx, cluster)
}

// read decodes the fields that a Validator uses.
func read(object *unstructured.Unstructured) (*mysqlv1.MySQLCluster, error) {
	spec, err := validation.ReadSpec(object.Object["spec"])
	if err != nil {
		return nil, refuse(object.GetName(), field.ErrorList{field.Invalid(field.NewPath("spec"), field.OmitValueType{}, err.Error())})
	}
	cluster := &mysqlv1.MySQLCluster{
		Namespace: object.GetNamespace(), Name: object.GetName(), Labels: object.GetLabels(), Annotations: object.GetAnnotations(),
		Spec: *spec,
	}
	// Without the version of the data, every change of the series would be rejected.
	if data, _, _ := unstructured.NestedString(object.Object, "status", "mysql", "version"); data != "" {
		cluster.Status.MySQL = &mysqlv1.MySQLStatus{Version: data}
	}
	if rollout, found, _ := unstructured.NestedMap(object.Object, "status", "rollout"); found {
		cluster.Status.Rollout = &mysqlv1.RolloutStatus{}
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(rollout, cluster.Status.Rollout); err != nil {
			cluster.Status.Rollout = nil // a damaged status must not keep the user from changing the spec
		}
	}
	return cluster, nil
}
