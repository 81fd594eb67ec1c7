// SPDX-License-Identifier: Apache-2.0

package backuppod

import (
	"fmt"
	"maps"
	"slices"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

const (
	volumeSnapshots = "snapshots"
	fileSnapshots   = "snapshots.json"
)

// mountAnnotation mounts an annotation of the pod, which the operator may change, and returns the path of the file.
func (l *layout) mountAnnotation(volume, file, key string) string {
	annotation := &corev1.ObjectFieldSelector{APIVersion: "v1", FieldPath: "metadata.annotations['" + key + "']"}
	source := &corev1.DownwardAPIVolumeSource{Items: []corev1.DownwardAPIVolumeFile{{Path: file, FieldRef: annotation}}}
	return l.mount(volume, pathSecrets+volume, corev1.VolumeSource{DownwardAPI: source}) + "/" + file
}

// SetSnapshots tells a pod or a pod template about the VolumeSnapshots. It does nothing for nil.
func SetSnapshots(meta *metav1.ObjectMeta, snapshots *task.Snapshots) {
	if snapshots != nil {
		metav1.SetMetaDataAnnotation(meta, naming.AnnotationVolumeSnapshots, snapshots.Encode())
	}
}

// Snapshots returns what a pod or a pod template has been told. An annotation that cannot be read names no snapshot.
func Snapshots(meta metav1.ObjectMeta) task.Snapshots {
	snapshots, _ := task.DecodeSnapshots(meta.Annotations[naming.AnnotationVolumeSnapshots])
	return snapshots
}

// Restarted returns a Job of the same name and task. Its work volume is provisioned from snapshots.Mounted, which needs
// at least size bytes, or is empty if that is not set.
func Restarted(old *batchv1.Job, snapshots task.Snapshots, size int64) (*batchv1.Job, error) {
	job := &batchv1.Job{
		Name: old.Name, Namespace: old.Namespace, Labels: old.Labels, Annotations: old.Annotations, OwnerReferences: old.OwnerReferences,
		Spec: *old.Spec.DeepCopy(),
	}
	// The API server derives these from the Job's UID.
	job.Spec.Selector = nil
	maps.DeleteFunc(job.Spec.Template.Labels, func(_, value string) bool { return value == string(old.UID) })
	SetSnapshots(&job.Spec.Template.ObjectMeta, &snapshots)
	volumes := job.Spec.Template.Spec.Volumes
	i := slices.IndexFunc(volumes, func(v corev1.Volume) bool { return v.Name == volumeWork && v.Ephemeral != nil })
	if i < 0 {
		return nil, fmt.Errorf("the Job %s has no work volume that could be provisioned from a VolumeSnapshot", old.Name)
	}
	pvc := &volumes[i].Ephemeral.VolumeClaimTemplate.Spec
	pvc.DataSource, pvc.DataSourceRef = nil, nil
	if snapshots.Mounted != "" {
		pvc.DataSource = &corev1.TypedLocalObjectReference{
			APIGroup: new("snapshot.storage.k8s.io"), Kind: "VolumeSnapshot", Name: snapshots.Mounted,
		}
	}
	if pvc.Resources.Requests.Storage().Value() < size {
		pvc.Resources.Requests[corev1.ResourceStorage] = *resource.NewQuantity(size, resource.BinarySI)
	}
	return job, nil
}

// WorkPVC returns the name that Kubernetes gives to the PVC of a pod's work volume.
func WorkPVC(pod string) string { return pod + "-" + volumeWork }
