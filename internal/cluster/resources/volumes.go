// SPDX-License-Identifier: Apache-2.0

package resources

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/util/intstr"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// AnnotationEvictableVolumes lists the emptyDir volumes that do not keep the Cluster Autoscaler from removing a node.
const AnnotationEvictableVolumes = "cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes"

// volumes returns the pod's volumes, except the data volume, which comes from the PVC template.
func volumes(cluster *mysqlv1.MySQLCluster) []*corev1ac.VolumeApplyConfiguration {
	name := cluster.Name
	return []*corev1ac.VolumeApplyConfiguration{
		emptyDir(naming.VolumeRun, corev1ac.EmptyDirVolumeSource().
			WithMedium(corev1.StorageMediumMemory).WithSizeLimit(resource.MustParse(runSize))),
		emptyDir(naming.VolumeBin, corev1ac.EmptyDirVolumeSource().WithSizeLimit(resource.MustParse(binSize))),
		emptyDir(naming.VolumeTmp, corev1ac.EmptyDirVolumeSource()),
		settingsVolume(),
		internalVolume(name),
		secretVolume(naming.VolumeApp, naming.SecretApp(name)),
		secretVolume(naming.VolumeTLS, naming.SecretTLS(name)),
	}
}

const (
	// readable is the mode of files that any user in the pod may read.
	readable = 0o444
	// groupReadable is the mode of secret files. Every user in the pod is in its group (fsGroup).
	groupReadable = 0o440
)

func emptyDir(name string, source *corev1ac.EmptyDirVolumeSourceApplyConfiguration) *corev1ac.VolumeApplyConfiguration {
	return corev1ac.Volume().WithName(name).WithEmptyDir(source)
}

func secretVolume(name, secret string) *corev1ac.VolumeApplyConfiguration {
	return corev1ac.Volume().WithName(name).
		WithSecret(corev1ac.SecretVolumeSource().WithSecretName(secret).WithDefaultMode(groupReadable))
}

// internalVolume mounts the instances' passwords but not the replication key. With that key an instance could derive
// any member's password and acknowledge writes in its name.
func internalVolume(cluster string) *corev1ac.VolumeApplyConfiguration {
	volume := secretVolume(naming.VolumeInternal, naming.SecretInternal(cluster))
	for _, key := range []string{naming.KeyManagerPassword, naming.KeyClonePassword, naming.KeyCatchupPassword} {
		volume.Secret.WithItems(corev1ac.KeyToPath().WithKey(key).WithPath(key))
	}
	return volume
}

func mount(volume, path string) *corev1ac.VolumeMountApplyConfiguration {
	return corev1ac.VolumeMount().WithName(volume).WithMountPath(path)
}

// mounts returns the volume mounts of the mysql container. Secrets and settings are mounted as directories, because a
// subPath mount would not receive a renewed certificate.
func mounts() []*corev1ac.VolumeMountApplyConfiguration {
	return []*corev1ac.VolumeMountApplyConfiguration{
		mount(naming.VolumeData, naming.PathData),
		mount(naming.VolumeRun, naming.PathRun),
		mount(naming.VolumeTmp, naming.PathTmp),
		mount(naming.VolumeBin, naming.PathBin).WithReadOnly(true),
		mount(naming.VolumeConfig, naming.PathConfig).WithReadOnly(true),
		mount(naming.VolumeInternal, naming.PathInternal).WithReadOnly(true),
		mount(naming.VolumeApp, naming.PathApp).WithReadOnly(true),
		mount(naming.VolumeTLS, naming.PathTLS).WithReadOnly(true),
		// The manager overwrites this file in place, so subPath is safe.
		mount(naming.VolumeRun, naming.PathHosts).WithSubPath(naming.FileHosts).WithReadOnly(true),
	}
}

// Probe settings; periods are in seconds. The manager answers the probes and never fails liveness while mysqld
// recovers, clones or waits (invariant I8). Readiness is probed every two seconds, because clients wait for it after a
// change.
const (
	startupPeriod   = 1
	startupFailures = 120
	livenessPeriod  = 10
	livenessFails   = 6
	readinessPeriod = 2
	readinessFails  = 2
	probeTimeout    = 3
)

func addProbes(container *corev1ac.ContainerApplyConfiguration) {
	container.
		WithStartupProbe(probe(naming.ProbeStartup).WithPeriodSeconds(startupPeriod).WithFailureThreshold(startupFailures)).
		WithLivenessProbe(probe(naming.ProbeLiveness).WithPeriodSeconds(livenessPeriod).WithFailureThreshold(livenessFails)).
		WithReadinessProbe(probe(naming.ProbeReadiness).WithPeriodSeconds(readinessPeriod).WithFailureThreshold(readinessFails))
}

func probe(path string) *corev1ac.ProbeApplyConfiguration {
	return corev1ac.Probe().
		WithTimeoutSeconds(probeTimeout).
		WithHTTPGet(corev1ac.HTTPGetAction().
			WithPath(path).
			WithPort(intstr.FromString(naming.PortNameProbes)).
			WithScheme(corev1.URISchemeHTTP))
}
