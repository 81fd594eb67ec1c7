// SPDX-License-Identifier: Apache-2.0

//go:build bench

package fleet

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

const (
	nodes        = 100
	podRevision  = "c-7d9f8b6c54"
	kubelet      = client.FieldOwner("kubelet")
	kubeManagers = client.FieldOwner("kube-controller-manager")
)

// bootstrapTemplate lets the operator bootstrap the first cluster. It acts as the StatefulSet controller, the storage
// driver and the kubelets.
func (f *fleet) bootstrapTemplate() {
	t, ctx := f.t, f.t.Context()
	for n := range nodes {
		must(t, f.api.Create(ctx, &corev1.Node{Name: nodeOf(0, n)}))
	}
	key := clusterKey(0)
	must(t, f.api.Create(ctx, &corev1.Namespace{Name: key.Namespace}))
	object := &mysqlv1.MySQLCluster{
		Namespace: key.Namespace, Name: key.Name,
		Spec: mysqlv1.MySQLClusterSpec{
			Replicas: new(int32(replicas)), Version: mysqlVersion,
			Storage: mysqlv1.StorageSpec{Size: resource.MustParse("1Gi"), StorageClassName: new("fast")},
		},
	}
	must(t, f.api.Create(ctx, object))
	operator := f.startOperator()
	defer operator.stop()

	set := &appsv1.StatefulSet{}
	f.await("the StatefulSet", func() bool { return f.api.Get(ctx, key, set) == nil })
	template := newCluster(0, nil)
	template.serve(t, f.secret(naming.SecretTLS(clusterName)))
	f.clusters = []*cluster{template}
	for i := range replicas {
		f.createPVC(set, i)
		f.createPod(set, i)
	}
	f.route(0, naming.Instance(clusterName, 0))
	f.await("the first cluster to be Ready", func() bool {
		must(t, f.api.Get(ctx, key, set))
		before := set.DeepCopy()
		set.Status = appsv1.StatefulSetStatus{
			ObservedGeneration: set.Generation, CurrentRevision: podRevision, UpdateRevision: podRevision,
			Replicas: replicas, ReadyReplicas: replicas, CurrentReplicas: replicas, UpdatedReplicas: replicas, AvailableReplicas: replicas,
		}
		must(t, f.api.Status().Patch(ctx, set, client.MergeFrom(before), kubeManagers))
		must(t, f.api.Get(ctx, key, object))
		return meta.IsStatusConditionTrue(object.Status.Conditions, string(mysqlv1.ConditionReady)) &&
			meta.FindStatusCondition(object.Status.Conditions, string(mysqlv1.ConditionPerformanceNormal)) != nil
	})
	version, since := "", time.Now()
	f.await("the first cluster to come to rest", func() bool {
		if must(t, f.api.Get(ctx, key, object)); object.ResourceVersion != version {
			version, since = object.ResourceVersion, time.Now()
		}
		return time.Since(since) > 3*time.Second
	})
}

// route does what the EndpointSlice controller does when an instance of cluster n has become the primary.
func (f *fleet) route(n int, primary string) {
	ordinal, _ := naming.Ordinal(clusterName, primary)
	slice := &discoveryv1.EndpointSlice{Namespace: namespaceOf(n), Name: naming.ServiceRW(clusterName)}
	_, err := controllerutil.CreateOrUpdate(f.t.Context(), f.api, slice, func() error {
		slice.Labels = map[string]string{naming.LabelCluster: clusterName, discoveryv1.LabelServiceName: slice.Name}
		slice.AddressType, slice.Endpoints = discoveryv1.AddressTypeIPv4, []discoveryv1.Endpoint{{Addresses: []string{podIP(n, ordinal)}}}
		return nil
	})
	must(f.t, err)
}

func clusterKey(n int) client.ObjectKey {
	return client.ObjectKey{Namespace: namespaceOf(n), Name: clusterName}
}

// secret returns a Secret of the template.
func (f *fleet) secret(name string) *corev1.Secret {
	secret := &corev1.Secret{}
	must(f.t, f.api.Get(f.t.Context(), client.ObjectKey{Namespace: namespaceOf(0), Name: name}, secret))
	return secret
}

func (f *fleet) createPVC(set *appsv1.StatefulSet, i int) {
	const driver = "disk.csi.example.com"
	template := set.Spec.VolumeClaimTemplates[0].DeepCopy()
	claim := &corev1.PersistentVolumeClaim{ObjectMeta: template.ObjectMeta, Spec: template.Spec}
	claim.Namespace, claim.Name = set.Namespace, naming.PVC(naming.Instance(clusterName, i))
	for key, value := range set.Spec.Selector.MatchLabels {
		metav1.SetMetaDataLabel(&claim.ObjectMeta, key, value)
	}
	for key, value := range map[string]string{
		"pv.kubernetes.io/bind-completed": "yes", "pv.kubernetes.io/bound-by-controller": "yes",
		"volume.beta.kubernetes.io/storage-provisioner": driver, "volume.kubernetes.io/storage-provisioner": driver,
		"volume.kubernetes.io/selected-node": nodeOf(0, i),
	} {
		metav1.SetMetaDataAnnotation(&claim.ObjectMeta, key, value)
	}
	claim.Spec.VolumeName = fmt.Sprintf("pvc-%036d", i)
	must(f.t, f.api.Create(f.t.Context(), claim, kubeManagers))
	before := claim.DeepCopy()
	claim.Status = corev1.PersistentVolumeClaimStatus{
		Phase: corev1.ClaimBound, AccessModes: claim.Spec.AccessModes, Capacity: claim.Spec.Resources.Requests,
	}
	must(f.t, f.api.Status().Patch(f.t.Context(), claim, client.MergeFrom(before), kubeManagers))
}

func (f *fleet) createPod(set *appsv1.StatefulSet, i int) {
	name, template := naming.Instance(clusterName, i), set.Spec.Template.DeepCopy()
	pod := &corev1.Pod{ObjectMeta: template.ObjectMeta, Spec: template.Spec}
	pod.Namespace, pod.Name, pod.GenerateName = set.Namespace, name, clusterName+"-"
	pod.Labels[appsv1.ControllerRevisionHashLabelKey], pod.Labels[appsv1.StatefulSetPodNameLabel] = podRevision, name
	pod.Labels[appsv1.PodIndexLabel] = strconv.Itoa(i)
	pod.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(set, appsv1.SchemeGroupVersion.WithKind("StatefulSet"))}
	pod.Spec.NodeName, pod.Spec.Hostname, pod.Spec.Subdomain = nodeOf(0, i), name, set.Spec.ServiceName
	pod.Spec.Volumes = append(pod.Spec.Volumes, corev1.Volume{
		Name:                  naming.VolumeData,
		PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: naming.PVC(name)},
	})
	must(f.t, f.api.Create(f.t.Context(), pod, kubeManagers))
	before := pod.DeepCopy()
	pod.Status = runningStatus(pod, podIP(0, i))
	must(f.t, f.api.Status().Patch(f.t.Context(), pod, client.MergeFrom(before), kubelet))
}

// runningStatus returns the status that a kubelet reports for a Ready pod.
func runningStatus(pod *corev1.Pod, ip string) corev1.PodStatus {
	const hostIP = "192.0.2.1"
	now, digest := metav1.Now(), strings.Repeat("5f", 32)
	out := corev1.PodStatus{
		Phase: corev1.PodRunning, QOSClass: pod.Status.QOSClass, StartTime: &now,
		PodIP: ip, PodIPs: []corev1.PodIP{{IP: ip}}, HostIP: hostIP, HostIPs: []corev1.HostIP{{IP: hostIP}},
	}
	for _, condition := range []corev1.PodConditionType{
		corev1.PodReadyToStartContainers, corev1.PodInitialized, corev1.PodReady, corev1.ContainersReady, corev1.PodScheduled,
	} {
		out.Conditions = append(out.Conditions, corev1.PodCondition{Type: condition, Status: corev1.ConditionTrue, LastTransitionTime: now})
	}
	statusOf := func(c corev1.Container, state corev1.ContainerState) corev1.ContainerStatus {
		status := corev1.ContainerStatus{
			Name: c.Name, Image: c.Image, ImageID: c.Image + "@sha256:" + digest, ContainerID: "containerd://" + digest,
			State: state, Ready: true, Started: new(state.Running != nil), Resources: &c.Resources, AllocatedResources: c.Resources.Requests,
			User: &corev1.ContainerUser{Linux: &corev1.LinuxContainerUser{UID: 999, GID: 999, SupplementalGroups: []int64{999}}},
		}
		for _, m := range c.VolumeMounts {
			status.VolumeMounts = append(status.VolumeMounts, corev1.VolumeMountStatus{Name: m.Name, MountPath: m.MountPath})
		}
		return status
	}
	for _, c := range pod.Spec.InitContainers {
		out.InitContainerStatuses = append(out.InitContainerStatuses, statusOf(c, corev1.ContainerState{
			Terminated: &corev1.ContainerStateTerminated{Reason: "Completed", StartedAt: now, FinishedAt: now, ContainerID: "containerd://" + digest},
		}))
	}
	for _, c := range pod.Spec.Containers {
		out.ContainerStatuses = append(out.ContainerStatuses, statusOf(c, corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: now}}))
	}
	return out
}
