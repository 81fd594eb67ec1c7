// SPDX-License-Identifier: Apache-2.0

package taskpod

import (
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task/backuppod"
)

// +kubebuilder:rbac:groups="",resources=secrets,verbs=create;get;patch

// StoreCredentials writes the backuppod.CredentialsSecret of a pod, and returns its resourceVersion. That is empty if
// the pod needs no such Secret.
func (r Runner) StoreCredentials(ctx context.Context, pod backuppod.Pod) (version string, _ error) {
	want := backuppod.CredentialsSecret(pod)
	if want == nil {
		return "", nil
	}
	secrets := kube.Secrets()
	secrets.Uncached = want.Labels[naming.LabelCluster] == ""
	live, _, err := kube.Apply(ctx, r.Client, naming.OwnerBackup, secrets, want)
	return ptr.Deref(want.ResourceVersion, live.ResourceVersion), err
}

// MissingSecrets returns a message that names each missing Secret and key, or "" if all exist. The reader must be
// uncached: the operator's cache does not hold the user's Secrets.
func MissingSecrets(ctx context.Context, reader client.Reader, namespace string, secrets []backuppod.Secret) (string, error) {
	var problems []string
	for _, required := range secrets {
		var secret corev1.Secret
		err := reader.Get(ctx, client.ObjectKey{Namespace: namespace, Name: required.Name}, &secret)
		if client.IgnoreNotFound(err) != nil {
			return "", fmt.Errorf("get Secret %s: %w", required.Name, err)
		}
		var missing []string
		for _, key := range required.Keys {
			if _, ok := secret.Data[key]; !ok {
				missing = append(missing, key)
			}
		}
		keys := strings.Join(missing, ", ")
		switch {
		case apierrors.IsNotFound(err) && keys == "":
			problems = append(problems, fmt.Sprintf("Secret %s does not exist in namespace %s", required.Name, namespace))
		case apierrors.IsNotFound(err):
			problems = append(problems, fmt.Sprintf("Secret %s does not exist in namespace %s (required keys: %s)",
				required.Name, namespace, keys))
		case keys != "":
			problems = append(problems, fmt.Sprintf("Secret %s lacks required keys: %s", required.Name, keys))
		}
	}
	return strings.Join(problems, "; "), nil
}
