// SPDX-License-Identifier: Apache-2.0

package v1

import (
	"context"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/validation/field"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/accounts/tenancy"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/kube/secretname"
)

// lookupTimeout keeps a slow API server from using up the webhook's 3 s, after which all its rules would be skipped.
const lookupTimeout = 2 * time.Second

const (
	remedyUser    = "choose another metadata.name, and set spec.name to the user name that you want in MySQL"
	remedyCluster = "choose another name for the cluster, or first recreate that MySQLUser under another metadata.name"
)

// validateSecretNames rejects a new object that needs a Secret of another object. If the check cannot be made now, the
// controllers report the conflict later.
func validateSecretNames(
	ctx context.Context, reader client.Reader, object client.Object, self secretname.Owner, remedy string,
) field.ErrorList {
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	for _, secret := range self.Secrets() {
		rival, err := secretname.Rival(ctx, reader, self, client.ObjectKey{Namespace: object.GetNamespace(), Name: secret})
		if err == nil && rival != (secretname.Owner{}) {
			return secretCollision(object, secret, rival.String(), remedy)
		}
	}
	return nil
}

// validateUserSecretNames also reserves the names of the user's own cluster, which may not exist yet.
func validateUserSecretNames(ctx context.Context, reader client.Reader, user *mysqlv1.MySQLUser) field.ErrorList {
	switch cluster := secretname.Cluster(user.Spec.MySQLClusterRef.Name); {
	case slices.Contains(cluster.Secrets(), user.Name) && !tenancy.IsTenant(user.Spec.MySQLClusterRef, user.Namespace):
		return secretCollision(user, user.Name, cluster.String(), remedyUser)
	case user.Name == naming.WebhookSecret:
		return secretCollision(user, user.Name, "the operator", remedyUser)
	}
	return validateSecretNames(ctx, reader, user, secretname.User(user.Name), remedyUser)
}

func secretCollision(object client.Object, secret, owner, remedy string) field.ErrorList {
	return field.ErrorList{field.Invalid(field.NewPath("metadata", "name"), object.GetName(),
		fmt.Sprintf("this object needs a Secret named %s, but that name belongs to %s; %s", secret, owner, remedy))}
}
