// SPDX-License-Identifier: Apache-2.0

package backuppod

import (
	"bytes"
	"cmp"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// Staging is the volume of an empty instance, which a restore Job shares with that instance's pod.
type Staging struct {
	PVC, Node string
}

// mountWork mounts the work volume and returns its path. Of an instance's volume, the pod sees one directory.
func (l *layout) mountWork(p Pod) string {
	if p.Staging == nil {
		return l.mount(volumeWork, pathWork, p.workVolume())
	}
	restore := ptr.Deref(l.task.Restore, task.Restore{})
	restore.Staged, l.task.Restore = true, &restore
	l.mount(volumeWork, pathWork, corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: p.Staging.PVC}})
	l.mounts[len(l.mounts)-1].SubPath = naming.DirStaging
	return pathWork
}

// onNode adds the node that has the ReadWriteOnce volume. s and affinity may be nil.
func (s *Staging) onNode(affinity *corev1.Affinity) *corev1.Affinity {
	if s == nil {
		return affinity
	}
	node := corev1.NodeSelectorRequirement{Key: metav1.ObjectNameField, Operator: corev1.NodeSelectorOpIn, Values: []string{s.Node}}
	affinity = cmp.Or(affinity, &corev1.Affinity{})
	affinity.NodeAffinity = &corev1.NodeAffinity{RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{
		NodeSelectorTerms: []corev1.NodeSelectorTerm{{MatchFields: []corev1.NodeSelectorRequirement{node}}},
	}}
	return affinity
}

// SharesFilesWith reports whether the pod and an instance's pod can use each other's files. With another fsGroup, the
// kubelet would take the whole volume away from the instance.
func (p Pod) SharesFilesWith(instance *corev1.PodSpec) bool {
	if p.Platform.AssignsUsers { // the pod's IDs are not known yet, but are those of the namespace unless the user sets others
		template := p.Cluster.Spec.PodTemplate
		return template == nil || template.Spec == nil || !bytes.Contains(template.Spec.Raw, []byte(`"securityContext"`))
	}
	pod, container := ptr.Deref(instance.SecurityContext, corev1.PodSecurityContext{}), corev1.SecurityContext{}
	for _, c := range instance.Containers {
		if c.Name == naming.ContainerMySQL {
			container = ptr.Deref(c.SecurityContext, container)
		}
	}
	return ptr.Deref(cmp.Or(container.RunAsUser, pod.RunAsUser), 0) == userID && ptr.Deref(pod.FSGroup, 0) == userID &&
		cmp.Or(container.SELinuxOptions, pod.SELinuxOptions) == nil
}
