// SPDX-License-Identifier: Apache-2.0

package resources

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/strategicpatch"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// mergeTemplate applies podTemplate.spec to base as a strategic merge patch, and restores the fields that the operator
// owns.
func mergeTemplate(cluster *mysqlv1.MySQLCluster, base *corev1ac.PodSpecApplyConfiguration) (*corev1ac.PodSpecApplyConfiguration, error) {
	template := cluster.Spec.PodTemplate
	if template == nil || template.Spec == nil || len(template.Spec.Raw) == 0 {
		return base, nil
	}
	if err := moveTmp(base, template.Spec.Raw); err != nil {
		return nil, err
	}
	original, err := json.Marshal(base)
	if err != nil {
		return nil, fmt.Errorf("write pod spec: %w", err)
	}
	text, err := strategicpatch.StrategicMergePatch(original, template.Spec.Raw, corev1.PodSpec{})
	if err != nil {
		return nil, fmt.Errorf("merge podTemplate.spec: %w", err)
	}
	merged := &corev1ac.PodSpecApplyConfiguration{}
	if err := json.Unmarshal(text, merged); err != nil {
		return nil, fmt.Errorf("read merged pod spec: %w", err)
	}
	return protect(merged, base), nil
}

// moveTmp uses the tmp volume source from podTemplate.spec, so that a large transaction need not fill the node's disk
// and get the pod evicted. The source is replaced rather than merged, because a volume can have only one. Only sources
// that give each pod its own volume are accepted.
func moveTmp(base *corev1ac.PodSpecApplyConfiguration, template []byte) error {
	given := &corev1ac.PodSpecApplyConfiguration{}
	if err := json.Unmarshal(template, given); err != nil {
		return fmt.Errorf("read podTemplate.spec: %w", err)
	}
	isTmp := func(v corev1ac.VolumeApplyConfiguration) bool { return ptr.Deref(v.Name, "") == naming.VolumeTmp }
	from, to := slices.IndexFunc(given.Volumes, isTmp), slices.IndexFunc(base.Volumes, isTmp)
	if from < 0 {
		return nil
	}
	if v := given.Volumes[from]; v.EmptyDir != nil || v.Ephemeral != nil {
		base.Volumes[to].EmptyDir, base.Volumes[to].Ephemeral = v.EmptyDir, v.Ephemeral
	}
	return nil
}

// protect restores the operator's fields in merged. Without its volumes, command, ports or identity, an instance would
// run without the manager or with another instance's data.
func protect(merged, base *corev1ac.PodSpecApplyConfiguration) *corev1ac.PodSpecApplyConfiguration {
	merged.ServiceAccountName = base.ServiceAccountName
	merged.AutomountServiceAccountToken = base.AutomountServiceAccountToken
	merged.TerminationGracePeriodSeconds = new(max(ptr.Deref(merged.TerminationGracePeriodSeconds, gracePeriod), naming.LeastGrace))
	if extra := *merged.TerminationGracePeriodSeconds - gracePeriod; extra > 0 {
		base.Containers[0].WithEnv(corev1ac.EnvVar().WithName(naming.EnvExtraGrace).WithValue(strconv.FormatInt(extra, 10)))
	}
	merged.Volumes = restore(merged.Volumes, base.Volumes, func(v corev1ac.VolumeApplyConfiguration) string {
		return ptr.Deref(v.Name, "")
	})
	merged.InitContainers = restore(merged.InitContainers, base.InitContainers, containerName)
	merged.Containers = restore(merged.Containers, protectMySQL(merged, base), containerName)
	return merged
}

// protectMySQL returns the user's version of the mysql container with the operator's fields restored.
func protectMySQL(merged, base *corev1ac.PodSpecApplyConfiguration) []corev1ac.ContainerApplyConfiguration {
	own := base.Containers[0]
	at := slices.IndexFunc(merged.Containers, func(c corev1ac.ContainerApplyConfiguration) bool {
		return containerName(c) == naming.ContainerMySQL
	})
	if at < 0 { // the patch deleted it
		return base.Containers
	}
	mysql := merged.Containers[at]
	mysql.Command, mysql.Args, mysql.Ports = own.Command, nil, own.Ports
	mysql.Env = restore(mysql.Env, own.Env, func(e corev1ac.EnvVarApplyConfiguration) string { return ptr.Deref(e.Name, "") })
	mysql.VolumeMounts = restore(mysql.VolumeMounts, own.VolumeMounts, func(m corev1ac.VolumeMountApplyConfiguration) string {
		return ptr.Deref(m.MountPath, "")
	})
	return []corev1ac.ContainerApplyConfiguration{mysql}
}

func containerName(c corev1ac.ContainerApplyConfiguration) string { return ptr.Deref(c.Name, "") }

// restore returns own, followed by those of list whose key is not among own's.
func restore[T any](list, own []T, key func(T) string) []T {
	out := slices.Clone(own)
	for _, item := range list {
		taken := slices.ContainsFunc(own, func(o T) bool { return key(o) == key(item) })
		if !taken {
			out = append(out, item)
		}
	}
	return out
}
