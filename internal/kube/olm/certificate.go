// SPDX-License-Identifier: Apache-2.0

package olm

import (
	"context"
	"fmt"
	"slices"

	apiv2 "github.com/operator-framework/api/pkg/operators/v2"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// certificateVolume is the volume with the webhook certificate that OLM adds to the operator's pods.
const certificateVolume = "webhook-cert"

// AdoptCertificate makes the release of the operator's pod an owner of OLM's webhook certificate. condition names the
// release's OperatorCondition.
//
// During an upgrade OLM reuses the Secret but leaves the old release as its only owner. The garbage collector would
// delete it just after the upgrade has succeeded, and OLM would issue another and replace the operator's pods again.
func AdoptCertificate(ctx context.Context, uncached client.Client, pod client.ObjectKey, condition string) error {
	own, reported := &corev1.Pod{}, &apiv2.OperatorCondition{}
	if err := uncached.Get(ctx, pod, own); err != nil {
		return fmt.Errorf("get the operator's pod: %w", err)
	}
	if err := uncached.Get(ctx, client.ObjectKey{Namespace: pod.Namespace, Name: condition}, reported); err != nil {
		return fmt.Errorf("get OperatorCondition: %w", err)
	}
	volume := slices.IndexFunc(own.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == certificateVolume && v.Secret != nil })
	owner := slices.IndexFunc(reported.OwnerReferences, func(o metav1.OwnerReference) bool { return o.Kind == "ClusterServiceVersion" })
	if volume < 0 || owner < 0 {
		return nil
	}
	key := client.ObjectKey{Namespace: pod.Namespace, Name: own.Spec.Volumes[volume].Secret.SecretName}
	if err := addOwner(ctx, uncached, key, reported.OwnerReferences[owner]); err != nil {
		return fmt.Errorf("add an owner to Secret %s: %w", key.Name, err)
	}
	return nil
}

func addOwner(ctx context.Context, c client.Client, key client.ObjectKey, owner metav1.OwnerReference) error {
	owner.Controller, owner.BlockOwnerDeletion = new(false), new(false)
	return retry.RetryOnConflict(retry.DefaultRetry, func() error {
		secret := &corev1.Secret{}
		if err := c.Get(ctx, key, secret); err != nil {
			return err
		}
		if slices.ContainsFunc(secret.OwnerReferences, func(o metav1.OwnerReference) bool { return o.UID == owner.UID }) {
			return nil
		}
		patch := client.MergeFromWithOptions(secret.DeepCopy(), client.MergeFromWithOptimisticLock{})
		secret.OwnerReferences = append(secret.OwnerReferences, owner)
		return c.Patch(ctx, secret, patch)
	})
}
