// SPDX-License-Identifier: Apache-2.0

package v1

import (
	"context"
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/util/validation/field"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/accounts/tenancy"
	"github.com/keelson-dev/mysql-operator/internal/admission/validation"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
)

// +kubebuilder:webhook:path=/validate-mysql-keelson-dev-v1-mysqldatabase,mutating=false,failurePolicy=ignore,matchPolicy=Equivalent,sideEffects=None,timeoutSeconds=3,groups=mysql.keelson.dev,resources=mysqldatabases,verbs=create;update,versions=v1,name=validate.mysqldatabases.mysql.keelson.dev,admissionReviewVersions=v1
// +kubebuilder:webhook:path=/validate-mysql-keelson-dev-v1-mysqluser,mutating=false,failurePolicy=ignore,matchPolicy=Equivalent,sideEffects=None,timeoutSeconds=3,groups=mysql.keelson.dev,resources=mysqlusers,verbs=create;update,versions=v1,name=validate.mysqlusers.mysql.keelson.dev,admissionReviewVersions=v1

// SetupAccountKinds registers the validating webhooks of MySQLDatabase and MySQLUser.
func SetupAccountKinds(mgr ctrl.Manager) error {
	err := errors.Join(
		ctrl.NewWebhookManagedBy(mgr, &mysqlv1.MySQLDatabase{}).WithValidator(databaseValidator{rules[*mysqlv1.MySQLDatabase]{
			kind: "MySQLDatabase", validate: validation.ValidateDatabase, warn: func(*mysqlv1.MySQLDatabase) []string { return nil },
		}}).Complete(),
		ctrl.NewWebhookManagedBy(mgr, &mysqlv1.MySQLUser{}).WithValidator(userValidator{userRules(), mgr.GetAPIReader()}).Complete(),
	)
	if err != nil {
		return fmt.Errorf("build the webhooks of users and databases: %w", err)
	}
	return nil
}

func userRules() rules[*mysqlv1.MySQLUser] {
	return rules[*mysqlv1.MySQLUser]{
		kind:     "MySQLUser",
		validate: func(user *mysqlv1.MySQLUser) field.ErrorList { return validation.ValidateUser(user, "") },
		warn:     validation.UserWarnings,
	}
}

type databaseValidator struct{ rules[*mysqlv1.MySQLDatabase] }

// ValidateUpdate lets the namespace of the cluster be corrected until the database has been applied.
func (v databaseValidator) ValidateUpdate(ctx context.Context, old, updated *mysqlv1.MySQLDatabase) (admission.Warnings, error) {
	moved := validation.ValidateClusterChange(old.Spec.MySQLClusterRef, updated.Spec.MySQLClusterRef, old.Namespace)
	if len(moved) > 0 && old.Status.CharacterSet != "" {
		return nil, v.reject(updated, moved)
	}
	return v.rules.ValidateUpdate(ctx, old, updated)
}

// userValidator also compares a new user with the application's account, and its Secrets with those of other objects.
// An update cannot change the names.
type userValidator struct {
	rules[*mysqlv1.MySQLUser]
	reader client.Reader
}

// ValidateCreate accepts a user whose cluster cannot be read, because manifests are applied in any order. The
// controller checks again.
func (v userValidator) ValidateCreate(ctx context.Context, user *mysqlv1.MySQLUser) (admission.Warnings, error) {
	cluster, owner := &mysqlv1.MySQLCluster{}, ""
	// A namespace that the cluster does not allow must learn nothing about it.
	local := !tenancy.IsTenant(user.Spec.MySQLClusterRef, user.Namespace)
	if local && v.reader.Get(ctx, client.ObjectKey{Namespace: user.Namespace, Name: user.Spec.MySQLClusterRef.Name}, cluster) == nil {
		owner = resources.InitDB(cluster).Owner
	}
	return v.warn(user), v.reject(user, append(validation.ValidateUser(user, owner), validateUserSecretNames(ctx, v.reader, user)...))
}

// ValidateUpdate lets the namespace of the cluster be corrected until the user has been applied.
func (v userValidator) ValidateUpdate(ctx context.Context, old, updated *mysqlv1.MySQLUser) (admission.Warnings, error) {
	moved := validation.ValidateClusterChange(old.Spec.MySQLClusterRef, updated.Spec.MySQLClusterRef, old.Namespace)
	if len(moved) > 0 && old.Status.SecretName != "" {
		return nil, v.reject(updated, moved)
	}
	return v.rules.ValidateUpdate(ctx, old, updated)
}
