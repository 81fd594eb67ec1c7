// SPDX-License-Identifier: Apache-2.0

package v1

import (
	"context"
	"encoding/json"
	"fmt"

	admissionv1 "k8s.io/api/admission/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// +kubebuilder:webhook:path=/mutate-mysql-keelson-dev-v1-mysqlcluster,mutating=true,failurePolicy=ignore,matchPolicy=Equivalent,sideEffects=None,timeoutSeconds=3,groups=mysql.keelson.dev,resources=mysqlclusters,verbs=create;update,versions=v1,name=default.mysqlclusters.mysql.keelson.dev,admissionReviewVersions=v1

// An operator that does not serve this path yet, as during an upgrade, answers 404, which the failure policy ignores.
//
// +kubebuilder:webhook:path=/mutate-mysql-keelson-dev-v1-backups,mutating=true,failurePolicy=ignore,matchPolicy=Equivalent,sideEffects=None,timeoutSeconds=3,groups=mysql.keelson.dev,resources=mysqlbackups;mysqlbackupschedules;mysqlrestores;mysqltablerestores,verbs=create;update,versions=v1,name=default.backups.mysql.keelson.dev,admissionReviewVersions=v1

const backupDefaulterPath = "/mutate-mysql-keelson-dev-v1-backups"

// Defaulter records who created an object in an immutable annotation. All other defaults are in the CRD.
//
// It works on the unstructured object. The Go types would rewrite 1024Mi as 1Gi and 60s as 1m0s, and GitOps tools would
// report a permanent difference.
type Defaulter struct{}

var _ admission.Defaulter[*unstructured.Unstructured] = Defaulter{}

// Default sets the annotation to the requesting user on create, and restores its previous value on update.
func (Defaulter) Default(ctx context.Context, object *unstructured.Unstructured) error {
	request, err := admission.RequestFromContext(ctx)
	if err != nil {
		return fmt.Errorf("read admission request: %w", err)
	}
	creator := request.UserInfo.Username
	if request.Operation == admissionv1.Update {
		old := &metav1.PartialObjectMetadata{}
		if err := json.Unmarshal(request.OldObject.Raw, old); err != nil {
			return fmt.Errorf("read old object: %w", err)
		}
		creator = old.Annotations[naming.AnnotationCreatedBy]
	}
	setCreator(object, creator)
	return nil
}

// setCreator sets or removes the annotation, and leaves the object unchanged if it is already correct.
func setCreator(object *unstructured.Unstructured, creator string) {
	annotations := object.GetAnnotations()
	if annotations[naming.AnnotationCreatedBy] == creator {
		return
	}
	if annotations == nil {
		annotations = map[string]string{}
	}
	annotations[naming.AnnotationCreatedBy] = creator
	if creator == "" {
		delete(annotations, naming.AnnotationCreatedBy)
	}
	object.SetAnnotations(annotations)
}
