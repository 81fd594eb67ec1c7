// SPDX-License-Identifier: Apache-2.0

package router

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/util/intstr"
	appsv1ac "k8s.io/client-go/applyconfigurations/apps/v1"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/revision"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

const (
	// userID is the UID and GID of the operator's image. Any other works too.
	userID = 65532
	// removalSeconds is how long a terminating pod keeps accepting connections, until every node has removed it from the
	// Service.
	removalSeconds = 5
	// startupAttempts is large, because a restart does not help a pod that is waiting for the instances.
	startupAttempts     = 3600
	probeTimeoutSeconds = 5
	livenessAttempts    = 6
	// A pod avoids the node of another one more than that of the primary, whose drain would close its sessions.
	spreadWeight, primaryWeight = 100, 50
	groupReadable               = 0o440
	portWrites                  = "writes"
	portReads                   = "reads"
	defaultCPURequest           = "100m"
	defaultMemoryRequest        = "64Mi"
	defaultMemoryLimit          = "1Gi"
)

// Deployment returns the router's Deployment without a replica count.
func Deployment(in resources.Input) (*appsv1ac.DeploymentApplyConfiguration, error) {
	c := in.Cluster
	pod, badPod := podSpec(in)
	hash, badSettings := settingsHash(c)
	if err := errors.Join(badPod, badSettings); err != nil {
		return nil, err
	}
	template := resources.Inherit(c, corev1ac.PodTemplateSpec()).
		WithLabels(podLabels(c)).
		WithAnnotations(map[string]string{naming.AnnotationConfigHash: hash}).
		WithSpec(pod)
	return owned(c, appsv1ac.Deployment(naming.Router(c.Name), c.Namespace)).
		WithSpec(appsv1ac.DeploymentSpec().
			WithSelector(labelSelector(Selector(c))).
			WithStrategy(appsv1ac.DeploymentStrategy().WithRollingUpdate(appsv1ac.RollingUpdateDeployment().
				WithMaxUnavailable(intstr.FromInt32(0)).WithMaxSurge(intstr.FromInt32(1)))).
			WithTemplate(template)), nil
}

// settingsHash identifies what the user has set for the pods. It must not change with the operator's release.
func settingsHash(c *mysqlv1.MySQLCluster) (string, error) {
	proven := revision.Effective(c).Spec
	text, err := json.Marshal([]any{
		c.Spec.Router.Resources, proven.Placement.NodeSelector, proven.Placement.Tolerations, proven.ImagePullSecrets, c.Spec.InheritedMetadata,
	})
	return fmt.Sprintf("%x", sha256.Sum256(text)), err
}

func podSpec(in resources.Input) (*corev1ac.PodSpecApplyConfiguration, error) {
	proven := revision.Effective(in.Cluster).Spec
	tolerations, badTolerations := resources.Convert[[]*corev1ac.TolerationApplyConfiguration](proven.Placement.Tolerations)
	compute, badResources := resources.Convert[corev1ac.ResourceRequirementsApplyConfiguration](requirements(in.Cluster.Spec.Router))
	if err := errors.Join(badTolerations, badResources); err != nil {
		return nil, err
	}
	security := corev1ac.PodSecurityContext().
		WithRunAsNonRoot(true).
		WithSeccompProfile(corev1ac.SeccompProfile().WithType(corev1.SeccompProfileTypeRuntimeDefault))
	if !in.Platform.AssignsUsers {
		security.WithRunAsUser(userID).WithRunAsGroup(userID).WithFSGroup(userID)
	}
	avoid := func(weight int32, pods map[string]string) *corev1ac.WeightedPodAffinityTermApplyConfiguration {
		return corev1ac.WeightedPodAffinityTerm().WithWeight(weight).WithPodAffinityTerm(corev1ac.PodAffinityTerm().
			WithLabelSelector(labelSelector(pods)).WithTopologyKey(corev1.LabelHostname))
	}
	primary := map[string]string{naming.LabelCluster: in.Cluster.Name, naming.LabelRole: naming.RolePrimary}
	pod := corev1ac.PodSpec().
		WithAutomountServiceAccountToken(false).
		WithEnableServiceLinks(false).
		WithTerminationGracePeriodSeconds(removalSeconds + int64(naming.RouterStopTimeout.Seconds()) + removalSeconds).
		WithSecurityContext(security).
		WithNodeSelector(proven.Placement.NodeSelector).
		WithTolerations(*tolerations...).
		WithAffinity(corev1ac.Affinity().WithPodAntiAffinity(corev1ac.PodAntiAffinity().
			WithPreferredDuringSchedulingIgnoredDuringExecution(avoid(spreadWeight, Selector(in.Cluster)), avoid(primaryWeight, primary)))).
		WithVolumes(certificates(in.Cluster)).
		WithContainers(container(in).WithResources(compute))
	for _, secret := range proven.ImagePullSecrets {
		pod.WithImagePullSecrets(corev1ac.LocalObjectReference().WithName(secret.Name))
	}
	return pod, nil
}

// certificates omits the keys of the instances.
func certificates(c *mysqlv1.MySQLCluster) *corev1ac.VolumeApplyConfiguration {
	secret := corev1ac.SecretVolumeSource().WithSecretName(naming.SecretTLS(c.Name)).WithDefaultMode(groupReadable)
	for _, key := range []string{naming.KeyCACert, naming.KeyRouterCert, naming.KeyRouterKey} {
		secret.WithItems(corev1ac.KeyToPath().WithKey(key).WithPath(key))
	}
	return corev1ac.Volume().WithName(naming.VolumeTLS).WithSecret(secret)
}

func container(in resources.Input) *corev1ac.ContainerApplyConfiguration {
	port := func(name string, number int32) *corev1ac.ContainerPortApplyConfiguration {
		return corev1ac.ContainerPort().WithName(name).WithContainerPort(number).WithProtocol(corev1.ProtocolTCP)
	}
	probe := func(endpoint string) *corev1ac.ProbeApplyConfiguration {
		return corev1ac.Probe().WithTimeoutSeconds(probeTimeoutSeconds).
			WithHTTPGet(corev1ac.HTTPGetAction().WithPath(endpoint).WithPort(intstr.FromString(naming.PortNameProbes)))
	}
	return corev1ac.Container().
		WithName(naming.ContainerRouter).
		WithImage(in.Platform.OperatorImage).
		WithCommand("/"+naming.BinaryName, "router").
		WithEnv(
			corev1ac.EnvVar().WithName(naming.EnvNamespace).WithValue(in.Cluster.Namespace),
			corev1ac.EnvVar().WithName(naming.EnvCluster).WithValue(in.Cluster.Name),
		).
		WithPorts(
			port(portWrites, naming.PortRouterWrites), port(portReads, naming.PortRouterReads),
			port(naming.PortNameProbes, naming.PortProbes), port(naming.PortNameMetrics, naming.PortMetrics),
		).
		// There is no readiness probe: a pod must stay in the Service without a primary, so that it can hold connections.
		WithStartupProbe(probe(naming.ProbeStartup).WithPeriodSeconds(1).WithFailureThreshold(startupAttempts)).
		WithLivenessProbe(probe(naming.ProbeLiveness).WithFailureThreshold(livenessAttempts)).
		WithLifecycle(corev1ac.Lifecycle().WithPreStop(corev1ac.LifecycleHandler().
			WithSleep(corev1ac.SleepAction().WithSeconds(removalSeconds)))).
		WithSecurityContext(corev1ac.SecurityContext().
			WithAllowPrivilegeEscalation(false).
			WithReadOnlyRootFilesystem(true).
			WithCapabilities(corev1ac.Capabilities().WithDrop("ALL"))).
		WithVolumeMounts(corev1ac.VolumeMount().WithName(naming.VolumeTLS).WithMountPath(naming.PathTLS).WithReadOnly(true))
}

// requirements adds the defaults for each resource that the spec does not mention.
func requirements(spec *mysqlv1.RouterSpec) corev1.ResourceRequirements {
	r := corev1.ResourceRequirements{Requests: corev1.ResourceList{}, Limits: corev1.ResourceList{}}
	maps.Copy(r.Requests, spec.Resources.Requests)
	maps.Copy(r.Limits, spec.Resources.Limits)
	mentions := func(name corev1.ResourceName) bool {
		_, requested := r.Requests[name]
		_, limited := r.Limits[name]
		return requested || limited
	}
	if !mentions(corev1.ResourceCPU) {
		r.Requests[corev1.ResourceCPU] = resource.MustParse(defaultCPURequest)
	}
	if !mentions(corev1.ResourceMemory) {
		r.Requests[corev1.ResourceMemory] = resource.MustParse(defaultMemoryRequest)
		r.Limits[corev1.ResourceMemory] = resource.MustParse(defaultMemoryLimit)
	}
	return r
}
