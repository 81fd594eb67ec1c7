// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// +kubebuilder:rbac:groups=apiextensions.k8s.io,resources=customresourcedefinitions,resourceNames=mysqlbackups.mysql.keelson.dev;mysqlbackupschedules.mysql.keelson.dev;mysqlclusters.mysql.keelson.dev;mysqldatabases.mysql.keelson.dev;mysqlrestores.mysql.keelson.dev;mysqlusers.mysql.keelson.dev,verbs=get

// UninstallCause returns why the deletion of an object may be the result of deleting the operator's CRDs, or "" if it
// is not. Call it directly before a deletion policy destroys data, and destroy nothing unless it returns "" and no
// error. The reader must be uncached, because a cache can show the deleted object before it shows the deleted CRD.
//
// It reads the CRDs of clusters, backups, schedules and restores, and those of the additional resources, such as
// "mysqlusers". The object's own CRD is not enough: CRDs are deleted in any order, and the garbage collector deletes an
// object as soon as an owner of another kind is gone.
func UninstallCause(ctx context.Context, uncached client.Reader, deleted metav1.Object, additional ...string) (string, error) {
	for _, resource := range append([]string{"mysqlclusters", "mysqlbackups", "mysqlbackupschedules", "mysqlrestores"}, additional...) {
		name := resource + "." + naming.Group
		crd := &metav1.PartialObjectMetadata{
			APIVersion: "apiextensions.k8s.io/v1", Kind: "CustomResourceDefinition",
		}
		switch err := uncached.Get(ctx, client.ObjectKey{Name: name}, crd); {
		case apierrors.IsNotFound(err):
			return "CRD " + name + " was deleted", nil
		case err != nil:
			return "", fmt.Errorf("get CRD %s: %w", name, err)
		case crd.DeletionTimestamp != nil:
			return "CRD " + name + " is being deleted", nil
		case deletedBeforeCreationOf(deleted, crd):
			return "CRD " + name + " was installed after the deletion began", nil
		}
	}
	return "", nil
}

// deletedBeforeCreationOf reports whether an object was already terminating when a CRD was created. If the finalizer of
// a terminating CRD is removed by hand, its objects stay in etcd and reappear, still terminating, with the next CRD of
// that name. Timestamps count whole seconds, so the object's creation time decides a tie.
func deletedBeforeCreationOf(object, crd metav1.Object) bool {
	created, deleted, installed := object.GetCreationTimestamp(), object.GetDeletionTimestamp(), crd.GetCreationTimestamp()
	return deleted != nil && created.Before(&installed) && !installed.Before(deleted)
}
