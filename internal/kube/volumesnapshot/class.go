// SPDX-License-Identifier: Apache-2.0

package volumesnapshot

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// +kubebuilder:rbac:groups=snapshot.storage.k8s.io,resources=volumesnapshotclasses,verbs=list

// class is a VolumeSnapshotClass.
type class struct {
	name, driver string
	isDefault    bool
}

// WhyNot returns why a PVC cannot be snapshotted with a class, or "". An empty name stands for the default class.
func (c Client) WhyNot(ctx context.Context, className string, pvc *corev1.PersistentVolumeClaim) (string, error) {
	list := &unstructured.UnstructuredList{Object: object("VolumeSnapshotClassList").Object}
	switch err := c.Reader.List(ctx, list); {
	case absent(err):
		return "this Kubernetes cluster does not have the API " + apiVersion + "; install the VolumeSnapshot CRDs and " +
			"the snapshot controller, or use the method Physical", nil
	case apierrors.IsForbidden(err):
		return "", nil // An operator that is limited to namespaces relies on the error of the snapshot itself.
	case err != nil:
		return "", fmt.Errorf("list VolumeSnapshotClasses: %w", err)
	}
	var classes []class
	for _, o := range list.Items {
		driver, _, _ := unstructured.NestedString(o.Object, "driver")
		isDefault := o.GetAnnotations()["snapshot.storage.kubernetes.io/is-default-class"] == "true"
		classes = append(classes, class{name: o.GetName(), driver: driver, isDefault: isDefault})
	}
	return whyNot(classes, className, driverOf(pvc)), nil
}

// driverOf returns the CSI driver of a PVC, or "" if the PVC does not say.
func driverOf(pvc *corev1.PersistentVolumeClaim) string {
	return cmp.Or(pvc.Annotations["pv.kubernetes.io/migrated-to"], pvc.Annotations["volume.kubernetes.io/storage-provisioner"])
}

func whyNot(classes []class, name, driver string) string {
	var fitting []string
	hasDefault := false
	for _, c := range classes {
		if driver == "" || c.driver == driver {
			fitting, hasDefault = append(fitting, c.name), hasDefault || c.isDefault
		}
	}
	remedy := "set volumeSnapshotClassName to one of: " + strings.Join(fitting, ", ")
	if len(fitting) == 0 {
		remedy = "create one for " + cmp.Or(driver, "the CSI driver of the instances' volumes") + ", or use the method Physical"
	}
	i := slices.IndexFunc(classes, func(c class) bool { return c.name == name })
	switch {
	case name == "" && hasDefault, slices.Contains(fitting, name):
		return ""
	case name == "":
		return "the instances' volumes have no default VolumeSnapshotClass; " + remedy
	case i < 0:
		return fmt.Sprintf("VolumeSnapshotClass %s does not exist; %s", name, remedy)
	}
	return fmt.Sprintf("VolumeSnapshotClass %s is for the driver %s, but the instances' volumes are from %s; %s",
		name, classes[i].driver, driver, remedy)
}
