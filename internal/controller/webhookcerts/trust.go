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

	"github.com/keelson-dev/mysql-operator/internal/naming"
)

// The privileges for this file are in config/webhook-certificates/role.yaml and not in markers: where OLM or cert-manager
// provides certificates, the operator has no business with these objects.

// truster is an object that tells the API server whom to trust.
type bundleHolder struct {
	name   string
	object client.Object
	// bundles returns where in the object it does.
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
			// A definition without a conversion webhook is one that somebody installed alone, for development.
			if c := crd.Spec.Conversion; c != nil && c.Webhook != nil && c.Webhook.ClientConfig != nil {
				return []*[]byte{&c.Webhook.ClientConfig.CABundle}
			}
			return nil
		}},
	}
}

// spread writes the bundle wherever the API server looks it up. Another replica may do the same right now.
func (k *Keeper) injectAll(ctx context.Context, bundle []byte) error {
	var errs []error
	for i := range bundleHolders() {
		errs = append(errs, retry.RetryOnConflict(retry.DefaultRetry, func() error {
			// An empty object each time: what an answer leaves out would stay as it was tried before.
			return k.inject(ctx, bundleHolders()[i], bundle)
		}))
	}
	return errors.Join(errs...)
}

// trust writes the bundle into one object if it has another. An object that does not exist needs none.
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
		return fmt.Errorf("copy %s: %T is no object", t.name, t.object)
	}
	changed := false
	for _, field := range t.bundles() {
		changed = changed || !bytes.Equal(*field, bundle)
		*field = bundle
	}
	if !changed {
		return nil
	}
	// A strategic merge sends the one field of each webhook. A plain merge would send the whole list, without what a newer API
	// server has in it and our types do not know.
	patch := client.StrategicMergeFrom(before, client.MergeFromWithOptimisticLock{})
	if err := k.Client.Patch(ctx, t.object, patch, client.FieldOwner(naming.OwnerWebhook)); err != nil {
		return fmt.Errorf("write caBundle of %s: %w", t.name, err)
	}
	return nil
}
