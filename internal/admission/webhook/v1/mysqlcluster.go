// SPDX-License-Identifier: Apache-2.0

package v1

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/utils/clock"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/admission/validation"
	"github.com/keelson-dev/mysql-operator/internal/admission/webhook/convert"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/kube/secretname"
)

// kind returns the kind that the webhooks handle.
func kind() schema.GroupVersionKind { return mysqlv1.GroupVersion.WithKind("MySQLCluster") }

// SetupMySQLCluster registers the webhooks of MySQLCluster with the manager's server.
func SetupMySQLCluster(mgr ctrl.Manager, c clock.PassiveClock) error {
	object := &unstructured.Unstructured{}
	object.SetGroupVersionKind(kind())
	validator := unstructuredValidator{Validator{Reader: mgr.GetAPIReader(), Clock: c}}
	if err := ctrl.NewWebhookManagedBy(mgr, object).WithDefaulter(Defaulter{}).WithValidator(validator).Complete(); err != nil {
		return fmt.Errorf("build webhooks of MySQLCluster: %w", err)
	}
	converter, err := convert.Handler()
	if err != nil {
		return err
	}
	mgr.GetWebhookServer().Register(convert.Path, converter)
	return nil
}

// The rule matches no subresource, so the operator's status writes never wait for a webhook. A write to scale changes
// only spec.replicas, which the CRD's own rules cover.
//
// +kubebuilder:webhook:path=/validate-mysql-keelson-dev-v1-mysqlcluster,mutating=false,failurePolicy=ignore,matchPolicy=Equivalent,sideEffects=None,timeoutSeconds=3,groups=mysql.keelson.dev,resources=mysqlclusters,verbs=create;update;delete,versions=v1,name=validate.mysqlclusters.mysql.keelson.dev,admissionReviewVersions=v1

// Validator returns the errors and warnings of internal/admission/validation.
type Validator struct {
	// Reader reads PVCs, StorageClasses, Secrets and MySQLUsers.
	Reader client.Reader
	// Clock is used to reject a recovery target in the future.
	Clock clock.PassiveClock
}

var _ admission.Validator[*mysqlv1.MySQLCluster] = Validator{}

// ValidateCreate validates a new cluster.
func (v Validator) ValidateCreate(ctx context.Context, cluster *mysqlv1.MySQLCluster) (admission.Warnings, error) {
	errs := append(validation.ValidateCreate(cluster), validation.ValidateRecovery(cluster, v.Clock.Now())...)
	if len(errs) == 0 {
		errs = append(v.validateExpansion(ctx, "maxSize", &cluster.Spec.Storage.Size, cluster.Spec.Storage.MaxSize, cluster),
			validateSecretNames(ctx, v.Reader, cluster, secretname.Cluster(cluster.Name), remedyCluster)...)
	}
	return validation.Warnings(cluster), refuse(cluster.Name, errs)
}

// ValidateUpdate validates an update and returns the warnings that it introduces.
func (v Validator) ValidateUpdate(ctx context.Context, old, updated *mysqlv1.MySQLCluster) (admission.Warnings, error) {
	errs := validation.ValidateUpdate(old, updated)
	// With another StorageClass the existing volumes are replaced, so they need not be expandable.
	before, after := old.Spec.Storage, updated.Spec.Storage
	if len(errs) == 0 && (after.StorageClassName == nil || ptr.Equal(before.StorageClassName, after.StorageClassName)) {
		errs = append(v.validateExpansion(ctx, "size", &before.Size, &after.Size, updated), v.validateExpansion(ctx, "maxSize", before.MaxSize, after.MaxSize, updated)...)
	}
	return append(validation.NewWarnings(old, updated), validation.StorageWarnings(old, updated)...), refuse(updated.Name, errs)
}

// validateExpansion rejects a larger size if the volumes cannot be expanded. The cluster would report
// StorageGrowRefused, and an ineffective maxSize would be noticed only when the volumes are full. If the check cannot
// be made now, the controller reports the problem later.
func (v Validator) validateExpansion(ctx context.Context, name string, from, to *resource.Quantity, cluster *mysqlv1.MySQLCluster) field.ErrorList {
	if to == nil || from != nil && to.Cmp(*from) <= 0 {
		return nil
	}
	claim := &corev1.PersistentVolumeClaim{Namespace: cluster.Namespace, Name: naming.PVC(naming.Instance(cluster.Name, 0))}
	if err := v.Reader.Get(ctx, client.ObjectKeyFromObject(claim), claim); err != nil {
		// The PVC does not exist yet. Neither may the StorageClass, if both are applied together.
		class := ptr.Deref(cluster.Spec.Storage.StorageClassName, "")
		if !apierrors.IsNotFound(err) || v.Reader.Get(ctx, client.ObjectKey{Name: class}, &storagev1.StorageClass{}) != nil {
			return nil
		}
		claim.Spec.StorageClassName = &class
	}
	if asked := claim.Spec.Resources.Requests[corev1.ResourceStorage]; asked.Cmp(*to) >= 0 {
		return nil // an adopted PVC is already large enough
	}
	if why, err := kube.ExpansionBlocker(ctx, v.Reader, claim); err == nil && why != "" {
		return field.ErrorList{field.Invalid(field.NewPath("spec", "storage", name), to.String(), why)}
	}
	return nil
}

// ValidateDelete rejects the deletion of a protected cluster. The message also appears in the conditions of a namespace
// that is being deleted, so it names the namespace.
func (Validator) ValidateDelete(_ context.Context, cluster *mysqlv1.MySQLCluster) (admission.Warnings, error) {
	if !cluster.Spec.DeletionProtection {
		return nil, nil
	}
	return nil, apierrors.NewForbidden(mysqlv1.GroupVersion.WithResource("mysqlclusters").GroupResource(), cluster.Name, fmt.Errorf(
		`spec.deletionProtection is true; to allow the deletion, run: kubectl patch mysqlcluster %s -n %s --type merge `+
			`-p '{"spec":{"deletionProtection":false}}'`, cluster.Name, cluster.Namespace))
}

func refuse(name string, errs field.ErrorList) error { return invalid(kind().GroupKind(), name, errs) }

// invalid returns an Invalid error in the same format as the CRD's, or nil. It shows only the first errors.
func invalid(of schema.GroupKind, name string, errs field.ErrorList) error {
	const shown = 10
	if len(errs) == 0 {
		return nil
	}
	if more := len(errs) - shown; more > 1 {
		errs = append(errs[:shown:shown], field.Invalid(field.NewPath("spec"), field.OmitValueType{}, fmt.Sprintf("%d more errors are not shown", more)))
	}
	return apierrors.NewInvalid(of, name, errs)
}
