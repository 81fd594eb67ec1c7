// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	backupspec "github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/support/schedule"
)

// maxClockSkew is how far a target time may be ahead of the operator's clock, because the user's may differ.
const maxClockSkew = time.Minute

// Introduced returns the errors that an update adds. An object that predates a rule, or was stored while no webhook
// answered, must remain updatable.
func Introduced(before, after field.ErrorList) field.ErrorList {
	return slices.DeleteFunc(after, func(err *field.Error) bool {
		return slices.ContainsFunc(before, func(old *field.Error) bool { return equality.Semantic.DeepEqual(old, err) })
	})
}

// invalid reports an error from package spec, whose message already quotes the value.
func invalid(path *field.Path, err error) field.ErrorList {
	if err == nil {
		return nil
	}
	return field.ErrorList{field.Invalid(path, field.OmitValueType{}, err.Error())}
}

func validateCron(cron string, path *field.Path) field.ErrorList {
	if cron == "" {
		return nil
	}
	_, err := schedule.Parse(cron, "")
	return invalid(path, err)
}

func validateTimeZone(name string, path *field.Path) field.ErrorList {
	_, err := schedule.ParseTimeZone(name)
	return invalid(path, err)
}

// validateStoragePath checks an optional path for the backups of the named cluster.
func validateStoragePath(storage mysqlv1.StoragePath, cluster string, path *field.Path) field.ErrorList {
	if storage == "" {
		return nil
	}
	location, err := backupspec.ParseLocation(string(storage))
	if err != nil || location.Scheme != backupspec.SchemeLocal {
		return invalid(path, err)
	}
	for ordinal := range naming.MaxInstances {
		if location.Host == naming.PVC(naming.Instance(cluster, ordinal)) {
			return field.ErrorList{field.Invalid(path, storage,
				"this PVC is the data volume of an instance, so the backups would be lost with the data; use another PVC")}
		}
	}
	return nil
}

func validateAccess(access mysqlv1.StorageAccess, parent *field.Path) field.ErrorList {
	if name := access.ServiceAccountName; name != "" && len(validation.IsDNS1123Subdomain(name)) > 0 {
		return field.ErrorList{field.Invalid(parent.Child("serviceAccountName"), name,
			"must be the name of a ServiceAccount in this namespace: lower-case letters, digits, dots and dashes")}
	}
	return nil
}

func validateClusterRef(ref mysqlv1.ClusterReference, namespace string, path *field.Path) field.ErrorList {
	if ref.Namespace == "" || ref.Namespace == namespace {
		return nil
	}
	return field.ErrorList{field.Invalid(path.Child("namespace"), ref.Namespace, fmt.Sprintf(
		"a cluster in another namespace cannot be referenced; create this object in namespace %s", ref.Namespace))}
}

func validateTarget(target *mysqlv1.RecoveryTarget, now time.Time, path *field.Path) field.ErrorList {
	if target == nil || target.Time == "" {
		return nil
	}
	switch at, err := time.Parse(time.RFC3339Nano, target.Time); {
	case err != nil:
		return field.ErrorList{field.Invalid(path.Child("time"), target.Time,
			"must be an RFC 3339 time with a time zone, for example 2026-12-01T10:15:00Z")}
	case at.After(now.Add(maxClockSkew)):
		return field.ErrorList{field.Invalid(path.Child("time"), target.Time, fmt.Sprintf(
			"is in the future (it is now %s); check the time zone, or omit the target to restore the latest point",
			now.UTC().Format(time.RFC3339)))}
	}
	return nil
}

// warnOfEncryption returns the warning for the encryption key in the given parent field, if there is a key.
func warnOfEncryption(access mysqlv1.StorageAccess, parent string) []string {
	if access.EncryptionSecretRef == nil {
		return nil
	}
	return []string{parent + ".encryptionSecretRef: the key is lost with this namespace, and the backups cannot be " +
		"restored without it; keep a copy outside Kubernetes"}
}

// warnOfPVC returns the warning for backups of which every copy is on a PVC.
func warnOfPVC(name string, copies ...mysqlv1.StoragePath) []string {
	for _, storage := range copies {
		if location, err := backupspec.ParseLocation(string(storage)); err != nil || location.Scheme != backupspec.SchemeLocal {
			return nil
		}
	}
	return []string{name + ": backups on a PVC are lost with this namespace or Kubernetes cluster; " +
		"use an s3://, azure:// or gs:// path for disaster recovery"}
}
