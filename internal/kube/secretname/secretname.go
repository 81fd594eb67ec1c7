// SPDX-License-Identifier: Apache-2.0

package secretname

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

const (
	kindCluster = "MySQLCluster"
	kindUser    = "MySQLUser"
)

// Owner is an object for which the operator writes Secrets. The zero value is no owner.
type Owner struct{ kind, name string }

// Cluster returns a MySQLCluster as an owner.
func Cluster(name string) Owner { return Owner{kindCluster, name} }

// User returns a MySQLUser as an owner.
func User(name string) Owner { return Owner{kindUser, name} }

// String returns the kind and the name.
func (o Owner) String() string { return o.kind + " " + o.name }

// Secrets returns the names of the Secrets that the operator may write for the owner.
func (o Owner) Secrets() []string {
	if o.kind == kindUser {
		return []string{o.name, naming.SecretGeneratedPassword(o.name)}
	}
	return naming.ClusterSecrets(o.name)
}

func (o Owner) object() client.Object {
	if o.kind == kindUser {
		return &mysqlv1.MySQLUser{}
	}
	return &mysqlv1.MySQLCluster{}
}

// Of returns the owner that a Secret was written for, which may have been deleted since. The cluster label alone is not
// enough, because users put it on their own Secrets to have them watched.
func Of(secret *corev1.Secret) Owner {
	if user := secret.Labels[naming.LabelUser]; user != "" {
		return User(user)
	}
	if cluster := Cluster(secret.Labels[naming.LabelCluster]); slices.Contains(cluster.Secrets(), secret.Name) {
		return cluster
	}
	return Owner{}
}

// claimants returns the owners that would write a Secret of this name, in order of precedence.
func claimants(secret string) []Owner {
	var owners []Owner
	for _, suffix := range naming.ClusterSecrets("") {
		if name, ok := strings.CutSuffix(secret, suffix); ok && name != "" {
			owners = append(owners, Cluster(name))
		}
	}
	if name, ok := strings.CutSuffix(secret, naming.SecretGeneratedPassword("")); ok && name != "" {
		owners = append(owners, User(name))
	}
	return append(owners, User(secret))
}

// Rival returns another owner that has a Secret or would write it. A new object must not compete with it.
func Rival(ctx context.Context, reader client.Reader, self Owner, key client.ObjectKey) (Owner, error) {
	secret := &corev1.Secret{}
	if err := reader.Get(ctx, key, secret); client.IgnoreNotFound(err) != nil {
		return Owner{}, fmt.Errorf("get Secret %s: %w", key.Name, err)
	}
	switch owner := Of(secret); owner {
	case self: // retained from an earlier object of this name
		return Owner{}, nil
	case Owner{}:
		others := slices.DeleteFunc(claimants(key.Name), func(o Owner) bool { return o == self })
		return firstExisting(ctx, reader, key.Namespace, others)
	default:
		return owner, nil
	}
}

// Superior returns an existing owner that takes precedence over self for a Secret that has not been written yet.
func Superior(ctx context.Context, reader client.Reader, self Owner, key client.ObjectKey) (Owner, error) {
	owners := claimants(key.Name)
	return firstExisting(ctx, reader, key.Namespace, owners[:max(slices.Index(owners, self), 0)])
}

func firstExisting(ctx context.Context, reader client.Reader, namespace string, owners []Owner) (Owner, error) {
	for _, owner := range owners {
		switch err := reader.Get(ctx, client.ObjectKey{Namespace: namespace, Name: owner.name}, owner.object()); {
		case err == nil:
			return owner, nil
		case !apierrors.IsNotFound(err):
			return Owner{}, fmt.Errorf("get %s: %w", owner, err)
		}
	}
	return Owner{}, nil
}
