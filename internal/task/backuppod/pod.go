// SPDX-License-Identifier: Apache-2.0

package backuppod

import (
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/revision"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// userID is the UID and GID of mysql in the official images. Pods on the operator's image use it too, because they
// share the files of a backup PVC.
const userID int64 = 999

// Pod describes a pod that runs one task.
type Pod struct {
	// Name is the name of the Job or the Deployment; see naming.WithSuffix.
	Name      string
	Owner     metav1.OwnerReference
	Namespace string
	// Cluster is nil for an external server, and for task.KindDelete after the cluster has been deleted.
	Cluster  *mysqlv1.MySQLCluster
	Platform resources.Platform
	Paths    []mysqlv1.StoragePath
	Access   mysqlv1.StorageAccess
	// Task is completed by the builder: Stores, IdentityFile, WorkDir, Cluster, Restore.Port, and the file paths of
	// External and Restore. Namespace and Source default to the pod's namespace and the cluster's name.
	Task task.Task

	// InstanceSize is the size of the largest instance PVC, which automatic expansion may have grown beyond storage.size.
	InstanceSize resource.Quantity
	// WorkSize replaces the default size of the work volume unless it is zero.
	WorkSize resource.Quantity
	// Staging replaces the work volume of a restore unless it is nil.
	Staging *Staging
	// Deadline limits the total time of a Job unless it is zero.
	Deadline time.Duration
	// Labels are added to the Job and to its pod.
	Labels map[string]string
	// Snapshots is what the pod knows about VolumeSnapshots when it starts. It is nil for the archiver.
	Snapshots *task.Snapshots
	// CredentialsVersion is the resourceVersion of the CredentialsSecret of a Deployment, if it has one.
	CredentialsVersion string
	// UpgradeImage is the MySQL image that task.KindRehearsal upgrades its copy with.
	UpgradeImage string
	// External is used if Task.External is set.
	External External
}

// External holds the Kubernetes settings for the dump of an external server.
type External struct {
	// Image provides mysqldump.
	Image string
	// PasswordSecret and PasswordKey select the password.
	PasswordSecret, PasswordKey string
	// CASecret has the key ca.crt. It may be empty.
	CASecret string
}

// OwnedBy returns the controller reference to an object of this API group.
func OwnedBy(owner metav1.Object, kind string) metav1.OwnerReference {
	return metav1.OwnerReference{
		APIVersion: mysqlv1.GroupVersion.String(),
		Kind:       kind,
		Name:       owner.GetName(),
		UID:        owner.GetUID(),
		Controller: new(true),
	}
}

// Selector returns the labels that select all backup pods of a cluster.
func Selector(cluster string) map[string]string {
	return map[string]string{naming.LabelBackupOf: cluster}
}

// labels omits naming.LabelCluster, which would add the pod to the instances' Services, PDB and StatefulSet.
func (p Pod) labels() map[string]string {
	labels := map[string]string{
		naming.LabelTask:         string(p.Task.Kind),
		naming.LabelTaskOwner:    string(p.Owner.UID),
		naming.LabelAppName:      naming.AppName,
		naming.LabelAppComponent: "backup",
		naming.LabelAppManagedBy: naming.AppManagedBy,
	}
	if p.Cluster != nil {
		maps.Copy(labels, Selector(p.Cluster.Name))
	}
	maps.Copy(labels, p.Labels)
	return labels
}

func (p Pod) objectMeta() metav1.ObjectMeta {
	return inherit(p.Cluster, metav1.ObjectMeta{
		Name: p.Name, Namespace: p.Namespace, Labels: p.labels(), OwnerReferences: []metav1.OwnerReference{p.Owner},
	})
}

// inherit adds the cluster's spec.inheritedMetadata. The cluster may be nil.
func inherit(cluster *mysqlv1.MySQLCluster, meta metav1.ObjectMeta) metav1.ObjectMeta {
	resources.Inherited(cluster).SetOn(&meta)
	return meta
}

func (p Pod) template() (corev1.PodTemplateSpec, error) {
	files, err := p.layout()
	if err != nil {
		return corev1.PodTemplateSpec{}, err
	}
	encoded, err := files.task.Encode()
	if err != nil {
		return corev1.PodTemplateSpec{}, fmt.Errorf("build pod %s: %w", p.Name, err)
	}
	main := p.container(naming.ContainerTask)
	main.Env = []corev1.EnvVar{{Name: task.Env, Value: encoded}}
	for _, variable := range p.withoutCredentials(files.env) {
		main.Env = append(main.Env, envVar(variable))
	}
	main.Ports = []corev1.ContainerPort{{Name: "status", ContainerPort: task.StatusPort, Protocol: corev1.ProtocolTCP}}
	main.VolumeMounts = files.mounts
	pod := corev1.PodSpec{
		ServiceAccountName:           p.Access.ServiceAccountName,
		AutomountServiceAccountToken: new(false),
		EnableServiceLinks:           new(false),
		SecurityContext:              podSecurity(p.Platform),
		Volumes:                      files.volumes,
		Affinity:                     p.Staging.onNode(p.affinity(files.pvcs)),
	}
	if p.Task.Kind.Has(task.NeedsMySQL) {
		install := p.container(naming.ContainerInstall)
		install.Command = append(install.Command, "--install", naming.PathBin)
		install.VolumeMounts = []corev1.VolumeMount{{Name: naming.VolumeBin, MountPath: naming.PathBin}}
		pod.InitContainers = []corev1.Container{install}
		main.Image, main.Command[0] = p.mysqlImage(), naming.PathBin+"/"+naming.BinaryName
	}
	pod.Containers = []corev1.Container{main}
	if p.Cluster != nil {
		c := revision.Effective(p.Cluster).DeepCopy()
		pod.ImagePullSecrets = c.Spec.ImagePullSecrets
		pod.NodeSelector, pod.Tolerations = c.Spec.Placement.NodeSelector, c.Spec.Placement.Tolerations
	}
	meta := p.podMeta(files)
	SetSnapshots(&meta, p.Snapshots)
	if p.Task.Rehearsal != nil {
		err = p.addRehearsalSteps(&pod, files.task)
	}
	return corev1.PodTemplateSpec{ObjectMeta: meta, Spec: pod}, err
}

func (p Pod) mysqlImage() string {
	if p.Cluster == nil {
		return p.External.Image
	}
	if m := p.Cluster.Status.MySQL; m != nil && m.Image != "" {
		return m.Image // during an upgrade, the version of the spec could not clone the data
	}
	return resources.Input{Cluster: revision.Effective(p.Cluster), Platform: p.Platform}.Image()
}

// container returns a container that runs the task command from the operator's image.
func (p Pod) container(name string) corev1.Container {
	return corev1.Container{
		Name:                     name,
		Image:                    p.Platform.OperatorImage,
		Command:                  []string{"/" + naming.BinaryName, task.Command},
		Resources:                p.computeResources(),
		TerminationMessagePolicy: corev1.TerminationMessageFallbackToLogsOnError,
		SecurityContext: &corev1.SecurityContext{
			AllowPrivilegeEscalation: new(false),
			ReadOnlyRootFilesystem:   new(true),
			Capabilities:             &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
		},
	}
}

// computeResources returns spec.backup.resources with default requests. A pod without mysqld takes only the limits,
// which a ResourceQuota may require.
func (p Pod) computeResources() corev1.ResourceRequirements {
	var given corev1.ResourceRequirements
	if p.Cluster != nil {
		settings, _ := spec.ForCluster(p.Cluster)
		given = settings.Resources
	}
	cpu, memory := "100m", "512Mi"
	if !p.Task.Kind.Has(task.NeedsMySQL) {
		cpu, memory, given.Requests = "10m", "64Mi", nil
	}
	requests := corev1.ResourceList{
		corev1.ResourceCPU: resource.MustParse(cpu), corev1.ResourceMemory: resource.MustParse(memory),
	}
	for name, request := range requests {
		if limit, ok := given.Limits[name]; ok && limit.Cmp(request) < 0 {
			requests[name] = limit
		}
	}
	maps.Copy(requests, given.Requests)
	return corev1.ResourceRequirements{Requests: requests, Limits: given.Limits}
}

// podSecurity satisfies the restricted Pod Security Standard.
func podSecurity(platform resources.Platform) *corev1.PodSecurityContext {
	security := &corev1.PodSecurityContext{
		RunAsNonRoot:        new(true),
		FSGroupChangePolicy: new(corev1.FSGroupChangeOnRootMismatch),
		SeccompProfile:      &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault},
	}
	if !platform.AssignsUsers {
		security.RunAsUser, security.RunAsGroup, security.FSGroup = new(userID), new(userID), new(userID)
	}
	return security
}

// affinity places the pod on the node of the other pods that mount its PVCs, which may be ReadWriteOnce. The scheduler
// exempts the first such pod, because it matches its own term.
//
// Only one term is required: the scheduler ignores required terms unless one pod matches all of them. It is the term
// for the cluster's own storage path if possible, because the archiver keeps that PVC mounted.
func (p Pod) affinity(pvcs []string) *corev1.Affinity {
	const weight = 100
	if len(pvcs) == 0 {
		return nil
	}
	required := pvcs[0]
	if own := p.clusterPVC(); slices.Contains(pvcs, own) {
		required = own
	}
	var affinity corev1.PodAffinity
	for _, pvc := range pvcs {
		term := corev1.PodAffinityTerm{
			LabelSelector: &metav1.LabelSelector{MatchLabels: map[string]string{naming.LabelUsesPVC(pvc): "true"}},
			TopologyKey:   corev1.LabelHostname,
		}
		if pvc == required {
			affinity.RequiredDuringSchedulingIgnoredDuringExecution = []corev1.PodAffinityTerm{term}
			continue
		}
		affinity.PreferredDuringSchedulingIgnoredDuringExecution = append(
			affinity.PreferredDuringSchedulingIgnoredDuringExecution,
			corev1.WeightedPodAffinityTerm{Weight: weight, PodAffinityTerm: term})
	}
	return &corev1.Affinity{PodAffinity: &affinity}
}

// clusterPVC returns the PVC of the cluster's storage path, if it has one.
func (p Pod) clusterPVC() string {
	if p.Cluster == nil {
		return ""
	}
	settings, _ := spec.ForCluster(p.Cluster)
	if location, err := spec.ParseLocation(string(settings.StoragePath)); err == nil && location.Scheme == spec.SchemeLocal {
		return location.Host
	}
	return ""
}

// OwnerSelector returns the labels that select the Jobs and pods of one owner and one kind of task.
func OwnerSelector(owner metav1.Object, kind task.Kind) map[string]string {
	return map[string]string{naming.LabelTaskOwner: string(owner.GetUID()), naming.LabelTask: string(kind)}
}
