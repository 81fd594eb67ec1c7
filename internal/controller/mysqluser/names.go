// SPDX-License-Identifier: Apache-2.0

package mysqluser

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/kube/secretname"
)

// checkNames returns an error if a Secret that the operator would write for the user is another's. The message never
// advises deleting that Secret: even one without labels may hold the password that a cluster is about to adopt.
func (k kind) checkNames(ctx context.Context, user *mysqlv1.MySQLUser, s userSecrets) error {
	written := []*corev1.Secret{s.connection}
	if user.Spec.PasswordSecretRef == nil {
		written = append(written, s.source)
	}
	for _, secret := range written {
		switch conflict, err := k.conflict(ctx, user, secret); {
		case err != nil:
			return err
		case conflict != "":
			return notReady(mysqlv1.ReasonSecretConflict, "this MySQLUser needs a Secret named %s, but %s; "+
				"recreate the MySQLUser under another metadata.name, and set spec.name to %s", secret.Name, conflict, nameOf(user))
		}
	}
	return nil
}

// conflict returns why a Secret must not be written for the user, or "". A Secret that does not exist yet is left to a
// cluster that needs it, which could not start otherwise.
func (k kind) conflict(ctx context.Context, user *mysqlv1.MySQLUser, secret *corev1.Secret) (string, error) {
	if isOurs(user, secret) {
		return "", nil
	}
	self, owner, none := secretname.User(user.Name), secretname.Of(secret), secretname.Owner{}
	if owner == none {
		var err error
		if owner, err = secretname.Superior(ctx, k.Client, self, client.ObjectKeyFromObject(secret)); err != nil {
			return "", err
		}
	}
	switch {
	case owner == self:
		return "that Secret holds the credentials of an account in MySQLCluster " + secret.Labels[naming.LabelCluster], nil
	case owner != none:
		return "that name belongs to " + owner.String(), nil
	case exists(secret):
		return "that Secret exists and was not written for it", nil
	}
	return "", nil
}
