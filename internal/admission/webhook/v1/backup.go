// SPDX-License-Identifier: Apache-2.0

package v1

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/admission/validation"
)

// The rules name no subresource. Immutability and the limits of /scale are CEL rules of the CRDs (ADR 0017).
//
// +kubebuilder:webhook:path=/validate-mysql-keelson-dev-v1-mysqlbackup,mutating=false,failurePolicy=ignore,matchPolicy=Equivalent,sideEffects=None,timeoutSeconds=3,groups=mysql.keelson.dev,resources=mysqlbackups,verbs=create;update,versions=v1,name=validate.mysqlbackups.mysql.keelson.dev,admissionReviewVersions=v1
// +kubebuilder:webhook:path=/validate-mysql-keelson-dev-v1-mysqlbackupschedule,mutating=false,failurePolicy=ignore,matchPolicy=Equivalent,sideEffects=None,timeoutSeconds=3,groups=mysql.keelson.dev,resources=mysqlbackupschedules,verbs=create;update,versions=v1,name=validate.mysqlbackupschedules.mysql.keelson.dev,admissionReviewVersions=v1
// +kubebuilder:webhook:path=/validate-mysql-keelson-dev-v1-mysqlrestore,mutating=false,failurePolicy=ignore,matchPolicy=Equivalent,sideEffects=None,timeoutSeconds=3,groups=mysql.keelson.dev,resources=mysqlrestores,verbs=create,versions=v1,name=validate.mysqlrestores.mysql.keelson.dev,admissionReviewVersions=v1
// +kubebuilder:webhook:path=/validate-mysql-keelson-dev-v1-mysqltablerestore,mutating=false,failurePolicy=ignore,matchPolicy=Equivalent,sideEffects=None,timeoutSeconds=3,groups=mysql.keelson.dev,resources=mysqltablerestores,verbs=create,versions=v1,name=validate.mysqltablerestores.mysql.keelson.dev,admissionReviewVersions=v1

// SetupBackupKinds registers the webhooks of MySQLBackup, MySQLBackupSchedule, MySQLRestore and MySQLTableRestore.
func SetupBackupKinds(mgr ctrl.Manager, c clock.PassiveClock) error {
	mgr.GetWebhookServer().Register(backupDefaulterPath, admission.WithDefaulter(mgr.GetScheme(), Defaulter{}))
	err := errors.Join(
		ctrl.NewWebhookManagedBy(mgr, &mysqlv1.MySQLBackup{}).WithValidator(rules[*mysqlv1.MySQLBackup]{
			kind: "MySQLBackup", validate: validation.ValidateBackup, warn: validation.BackupWarnings,
		}).Complete(),
		ctrl.NewWebhookManagedBy(mgr, &mysqlv1.MySQLBackupSchedule{}).WithValidator(rules[*mysqlv1.MySQLBackupSchedule]{
			kind: "MySQLBackupSchedule", validate: validation.ValidateSchedule, warn: validation.ScheduleWarnings,
		}).Complete(),
		ctrl.NewWebhookManagedBy(mgr, &mysqlv1.MySQLRestore{}).WithValidator(rules[*mysqlv1.MySQLRestore]{
			kind:     "MySQLRestore",
			validate: func(r *mysqlv1.MySQLRestore) field.ErrorList { return validation.ValidateRestore(r, c.Now()) },
			warn:     func(*mysqlv1.MySQLRestore) []string { return nil },
		}).Complete(),
		ctrl.NewWebhookManagedBy(mgr, &mysqlv1.MySQLTableRestore{}).WithValidator(rules[*mysqlv1.MySQLTableRestore]{
			kind:     "MySQLTableRestore",
			validate: func(r *mysqlv1.MySQLTableRestore) field.ErrorList { return validation.ValidateTableRestore(r, c.Now()) },
			warn:     func(*mysqlv1.MySQLTableRestore) []string { return nil },
		}).Complete(),
	)
	if err != nil {
		return fmt.Errorf("build the backup webhooks: %w", err)
	}
	return nil
}

// rules adapts the validation functions of one kind to a webhook. Unlike a MySQLCluster, these kinds contain no
// quantities, so decoding an unvalidated object is safe.
type rules[T client.Object] struct {
	kind     string
	validate func(T) field.ErrorList
	warn     func(T) []string
}

// ValidateCreate reports every error and warning.
func (r rules[T]) ValidateCreate(_ context.Context, object T) (admission.Warnings, error) {
	return r.warn(object), r.reject(object, r.validate(object))
}

// ValidateUpdate reports only the errors and warnings that the update introduces.
func (r rules[T]) ValidateUpdate(_ context.Context, old, updated T) (admission.Warnings, error) {
	known := r.warn(old)
	warnings := slices.DeleteFunc(r.warn(updated), func(warning string) bool { return slices.Contains(known, warning) })
	return warnings, r.reject(updated, validation.Introduced(r.validate(old), r.validate(updated)))
}

// ValidateDelete allows every deletion.
func (rules[T]) ValidateDelete(context.Context, T) (admission.Warnings, error) { return nil, nil }

func (r rules[T]) reject(object T, errs field.ErrorList) error {
	return invalid(mysqlv1.GroupVersion.WithKind(r.kind).GroupKind(), object.GetName(), errs)
}
