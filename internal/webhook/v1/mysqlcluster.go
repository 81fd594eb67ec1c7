// SPDX-License-Identifier: Apache-2.0

package v1

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/internal/validation"
	"github.com/keelson-dev/mysql-operator/internal/webhook/convert"
)

// kind is what the webhooks are asked about.
func kind() schema.GroupVersionKind { return mysqlv1.GroupVersion.WithKind("MySQLCluster") }

// SetupMySQLCluster registers the webhooks of MySQLCluster with the manager's server.
func SetupMySQLCluster(mgr ctrl.Manager) error {
	object := &unstructured.Unstructured{}
	object.SetGroupVersionKind(kind())
	validator := unstructuredValidator{Validator{Claims: mgr.GetAPIReader()}}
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

// The rule names mysqlclusters alone, no subresource: what the operator writes to status never waits for a webhook. A write
// to scale can change spec.replicas only, and all rules about that are the CRD's own.
//
// +kubebuilder:webhook:path=/validate-mysql-keelson-dev-v1-mysqlcluster,mutating=false,failurePolicy=ignore,matchPolicy=Equivalent,sideEffects=None,timeoutSeconds=3,groups=mysql.keelson.dev,resources=mysqlclusters,verbs=create;update,versions=v1,name=validate.mysqlclusters.mysql.keelson.dev,admissionReviewVersions=v1

// Validator refuses what internal/validation finds wrong, and warns of what it finds risky.
type Validator struct {
	// Claims reads volume claims and their StorageClasses.
	Claims client.Reader
}

var _ admission.Validator[*mysqlv1.MySQLCluster] = Validator{}

// ValidateCreate judges a new cluster.
func (v Validator) ValidateCreate(ctx context.Context, cluster *mysqlv1.MySQLCluster) (admission.Warnings, error) {
	errs := validation.ValidateCreate(cluster)
	if len(errs) == 0 {
		errs = v.validateExpansion(ctx, "maxSize", &cluster.Spec.Storage.Size, cluster.Spec.Storage.MaxSize, cluster)
	}
	return validation.Warnings(cluster), refuse(cluster.Name, errs)
}

// ValidateUpdate judges a change, and warns of what the change brought.
func (v Validator) ValidateUpdate(ctx context.Context, old, updated *mysqlv1.MySQLCluster) (admission.Warnings, error) {
	errs := validation.ValidateUpdate(old, updated)
	if before, after := old.Spec.Storage, updated.Spec.Storage; len(errs) == 0 {
		errs = append(v.validateExpansion(ctx, "size", &before.Size, &after.Size, updated), v.validateExpansion(ctx, "maxSize", before.MaxSize, after.MaxSize, updated)...)
	}
	return validation.NewWarnings(old, updated), refuse(updated.Name, errs)
}

// validateExpansion refuses a larger size where the volumes stay as they are. A size cannot be set back, so whoever raised it would have been told for ever that it
// was refused; and whoever lets volumes grow by themselves would hear of it when they are full. What cannot be found out now the operator finds out later.
func (v Validator) validateExpansion(ctx context.Context, name string, from, to *resource.Quantity, cluster *mysqlv1.MySQLCluster) field.ErrorList {
	if to == nil || from != nil && to.Cmp(*from) <= 0 {
		return nil
	}
	claim := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Namespace: cluster.Namespace, Name: naming.PVC(naming.Instance(cluster.Name, 0))}}
	if err := v.Claims.Get(ctx, client.ObjectKeyFromObject(claim), claim); err != nil {
		// It is to be made. The class may be too, when both are applied together.
		class := ptr.Deref(cluster.Spec.Storage.StorageClassName, "")
		if !apierrors.IsNotFound(err) || v.Claims.Get(ctx, client.ObjectKey{Name: class}, &storagev1.StorageClass{}) != nil {
			return nil
		}
		claim.Spec.StorageClassName = &class
	}
	if asked := claim.Spec.Resources.Requests[corev1.ResourceStorage]; asked.Cmp(*to) >= 0 {
		return nil // it was adopted, and is as large
	}
	if why, err := kube.ExpansionBlocker(ctx, v.Claims, claim); err == nil && why != "" {
		return field.ErrorList{field.Invalid(field.NewPath("spec", "storage", name), to.String(), why)}
	}
	return nil
}

// ValidateDelete refuses nothing; the API server does not even ask.
func (Validator) ValidateDelete(context.Context, *mysqlv1.MySQLCluster) (admission.Warnings, error) {
	return nil, nil
}

// refuse returns the one error that a client shows as it shows those of the CRD, or nil.
func refuse(name string, errs field.ErrorList) error {
	if len(errs) == 0 {
		return nil
	}
	return apierrors.NewInvalid(kind().GroupKind(), name, errs)
}
