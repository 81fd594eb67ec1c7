// SPDX-License-Identifier: Apache-2.0

package webhookcerts

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// The RBAC permissions for this file are in config/webhook-certificates/role.yaml instead of markers, because they are
// not needed when OLM or cert-manager provides the certificate.

// bundleHolder is an object with caBundle fields.
type bundleHolder struct {
	name   string
	object client.Object
	// bundles returns pointers to those fields.
	bundles func() []*[]byte
}

func bundleHolders() []bundleHolder {
	mutating := &admissionregistrationv1.MutatingWebhookConfiguration{}
	validating := &admissionregistrationv1.ValidatingWebhookConfiguration{}
	crd := &apiextensionsv1.CustomResourceDefinition{}
	return []bundleHolder{
		{naming.WebhookMutating, mutating, func() (fields []*[]byte) {
			for i := range mutating.Webhooks {
				fields = append(fields, &mutating.Webhooks[i].ClientConfig.CABundle)
			}
			return fields
		}},
		{naming.WebhookValidating, validating, func() (fields []*[]byte) {
			for i := range validating.Webhooks {
				fields = append(fields, &validating.Webhooks[i].ClientConfig.CABundle)
			}
			return fields
		}},
		{naming.ClusterCRD, crd, func() []*[]byte {
			// A CRD that was installed alone for development has no conversion webhook.
			if c := crd.Spec.Conversion; c != nil && c.Webhook != nil && c.Webhook.ClientConfig != nil {
				return []*[]byte{&c.Webhook.ClientConfig.CABundle}
			}
			return nil
		}},
	}
}

// injectAll writes the bundle to all caBundle fields. Another replica may do the same concurrently.
func (k *Keeper) injectAll(ctx context.Context, bundle []byte) error {
	var errs []error
	for i := range bundleHolders() {
		errs = append(errs, retry.RetryOnConflict(retry.DefaultRetry, func() error {
			// Decode into an empty object each time; otherwise omitted fields would keep the previous attempt's values.
			return k.inject(ctx, bundleHolders()[i], bundle)
		}))
	}
	return errors.Join(errs...)
}

// inject writes the bundle to one object if it differs. A missing object is ignored.
func (k *Keeper) inject(ctx context.Context, t bundleHolder, bundle []byte) error {
	err := k.Client.Get(ctx, types.NamespacedName{Name: t.name}, t.object)
	if apierrors.IsNotFound(err) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("read %s: %w", t.name, err)
	}
	before, ok := t.object.DeepCopyObject().(client.Object)
	if !ok {
		return fmt.Errorf("copy %s: %T is not a client.Object", t.name, t.object)
	}
	changed := false
	for _, field := range t.bundles() {
		changed = changed || !bytes.Equal(*field, bundle)
		*field = bundle
	}
	if !changed {
		return nil
	}
	// A strategic merge patch sends only caBundle. A JSON merge patch would replace the whole list and drop fields that
	// these Go types do not know.
	patch := client.StrategicMergeFrom(before, client.MergeFromWithOptimisticLock{})
	if err := k.Client.Patch(ctx, t.object, patch, client.FieldOwner(naming.OwnerWebhook)); err != nil {
		return fmt.Errorf("write caBundle of %s: %w", t.name, err)
	}
	return nil
}
