// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
)

// reconcileSecrets generates the passwords once, and again only if they are lost. The instances set their accounts to
// the passwords in the Secrets each time mysqld starts.
func (r *Reconciler) reconcileSecrets(ctx context.Context, s *scope) kube.Outcome {
	return kube.From(errors.Join(r.ensureInternalSecret(ctx, s), r.ensureAppSecret(ctx, s)))
}

func (r *Reconciler) ensureInternalSecret(ctx context.Context, s *scope) error {
	keys := []string{naming.KeyManagerPassword, naming.KeyClonePassword, naming.KeyCatchupPassword, naming.KeyReplicationKey}
	data, err := r.ensureSecret(ctx, s, naming.SecretInternal(s.cluster.Name), keys, func(kept, _ map[string][]byte) (*corev1ac.SecretApplyConfiguration, error) {
		return resources.RetainedSecret(s.in, naming.SecretInternal(s.cluster.Name), kept), nil
	})
	if err != nil {
		return err
	}
	s.replicationKey = data[naming.KeyReplicationKey]
	return nil
}

// ensureAppSecret maintains the application's Secret. A password that the user provided or changed is kept. The other
// keys hold the connection details.
func (r *Reconciler) ensureAppSecret(ctx context.Context, s *scope) error {
	if !s.certificates.CA.IsKnown() {
		return nil // the certificates step reports this; continuing would remove ca.crt from the Secret
	}
	in, err := r.withRestoredApplication(ctx, s)
	if err != nil {
		return err
	}
	data, err := r.ensureSecret(ctx, s, naming.SecretApp(s.cluster.Name), []string{naming.KeyAppPassword}, func(kept, stored map[string][]byte) (*corev1ac.SecretApplyConfiguration, error) {
		ca := slices.Concat(s.certificates.CA.Bundle, s.certificates.Server.ClientCAs)
		data := resources.AppData(in, string(stored[naming.KeyAppHost]), kept[naming.KeyAppPassword], ca)
		return resources.AppSecret(s.in, data)
	})
	if n := len(data[naming.KeyAppPassword]); n > naming.MaxPassword {
		return fmt.Errorf("the password in Secret %s has %d bytes, but MySQL accepts at most %d; the previous password stays in use until you set a shorter one",
			naming.SecretApp(s.cluster.Name), n, naming.MaxPassword)
	}
	return err
}

// secretBuilder returns the desired Secret. kept holds its passwords, and stored all data that it has now.
type secretBuilder func(kept, stored map[string][]byte) (*corev1ac.SecretApplyConfiguration, error)

// ensureSecret keeps the existing values of keys, generates the missing ones, and applies the result of build. It trims
// whitespace around passwords, because the instances do so when they set the accounts.
func (r *Reconciler) ensureSecret(ctx context.Context, s *scope, name string, keys []string, build secretBuilder) (map[string][]byte, error) {
	live, err := r.secrets(s).Find(ctx, name)
	if err != nil {
		return nil, err
	}
	if err := r.secrets(s).Adopt(ctx, live, keys); err != nil {
		return nil, err
	}
	kept, generated := map[string][]byte{}, false
	for _, key := range keys {
		kept[key] = bytes.TrimSpace(live.Data[key])
		if len(kept[key]) == 0 {
			kept[key], generated = []byte(rand.Text()), true
		}
	}
	if live.Name == "" {
		if err := r.secrets(s).Create(ctx, name, kept); err != nil {
			return nil, err
		}
	}
	if generated && s.ha().Bootstrapped {
		s.found.events = append(s.found.events, events.SecretRegenerated(name))
	}
	want, err := build(kept, live.Data)
	if err == nil {
		_, _, err = kube.Apply(ctx, r.Client, naming.OwnerCluster, kube.Secrets(), want)
	}
	return kept, err
}

// clusterSecrets implements certificates.Secrets with the rules for all Secrets of a cluster.
type clusterSecrets struct {
	r *Reconciler
	s *scope
}

func (r *Reconciler) secrets(s *scope) clusterSecrets { return clusterSecrets{r, s} }

// +kubebuilder:rbac:groups="",resources=secrets,verbs=create;get;list;patch;watch

// Find returns a Secret, or an empty Secret with no name if it does not exist.
func (c clusterSecrets) Find(ctx context.Context, name string) (*corev1.Secret, error) {
	secret := &corev1.Secret{}
	switch err := c.r.Client.Find(ctx, types.NamespacedName{Namespace: c.s.cluster.Namespace, Name: name}, secret); {
	case apierrors.IsNotFound(err):
		return &corev1.Secret{}, nil
	case err != nil:
		return nil, fmt.Errorf("get Secret %s: %w", name, err)
	}
	return secret, nil
}

// Adopt adopts a Secret that a user created in advance to choose the values of keys. A Secret with any other key
// belongs to another application and is refused, because it would be overwritten and possibly deleted with the cluster.
func (c clusterSecrets) Adopt(ctx context.Context, secret *corev1.Secret, keys []string) error {
	if secret.Name == "" || kube.IsManaged(secret, naming.OwnerCluster) {
		return nil
	}
	for key := range secret.Data {
		if !slices.Contains(keys, key) {
			return kube.Taken("Secret", secret)
		}
	}
	return c.r.addClusterLabels(ctx, c.s, secret, secret.DeepCopy())
}

// Create creates a Secret and fails if it exists. With an apply, the second of two leaders could replace the
// passwords that the first has already given to the instances.
func (c clusterSecrets) Create(ctx context.Context, name string, data map[string][]byte) error {
	secret := &corev1.Secret{
		Namespace: c.s.cluster.Namespace, Name: name, Labels: resources.Labels(c.s.cluster),
		Type: corev1.SecretTypeOpaque,
		Data: data,
	}
	resources.Inherited(c.s.cluster).SetOn(secret)
	if err := c.r.Client.Create(ctx, secret, client.FieldOwner(naming.OwnerCluster)); err != nil {
		return fmt.Errorf("create Secret %s: %w", name, err)
	}
	return nil
}
