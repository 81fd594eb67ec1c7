// SPDX-License-Identifier: Apache-2.0

package backuppod

import (
	"maps"
	"slices"

	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	metav1ac "k8s.io/client-go/applyconfigurations/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// This file keeps the credentials in environment variables out of pod specs, which the role view reads (ADR 0095).

// CredentialsSecret returns the Secret that the operator must write for a pod, or nil if it needs none.
func CredentialsSecret(p Pod) *corev1ac.SecretApplyConfiguration {
	files, err := p.layout()
	if err != nil {
		return nil // Job reports the cause
	}
	name, data := p.credentials(files.env)
	if len(data) == 0 {
		return nil
	}
	var secret *corev1ac.SecretApplyConfiguration
	if p.sharesCredentials() {
		secret = resources.OwnedSecret(resources.Input{Cluster: p.Cluster, Platform: p.Platform}, name, data)
	} else {
		owner := metav1ac.OwnerReference().WithAPIVersion(p.Owner.APIVersion).WithKind(p.Owner.Kind).WithName(p.Owner.Name).WithUID(p.Owner.UID)
		secret = corev1ac.Secret(name, p.Namespace).WithOwnerReferences(owner).WithData(data)
	}
	// Nothing would use or delete a restored copy, because the name depends on the owner's UID.
	return secret.WithLabels(map[string]string{labelNoVeleroBackup: "true", naming.LabelAppManagedBy: naming.AppManagedBy})
}

// sharesCredentials reports whether the Secret belongs to the cluster. A backup is often deleted together with its
// cluster, which would take the Secret from the Job that deletes its data.
func (p Pod) sharesCredentials() bool { return p.Cluster != nil && p.Task.Kind != task.KindDelete }

// credentials returns the name and the content of the Secret. Pods that need other variables get another name, so that
// none removes a key that another needs.
func (p Pod) credentials(env []mysqlv1.EnvVar) (name string, data map[string][]byte) {
	data = map[string][]byte{}
	for _, v := range env {
		if spec.HoldsCredential(v.Name, v.Value) {
			data[v.Name] = []byte(v.Value)
		}
	}
	owner := p.Owner
	if p.sharesCredentials() {
		owner = OwnedBy(p.Cluster, "MySQLCluster")
	}
	return naming.SecretEnv(owner.Name, string(owner.UID), slices.Sorted(maps.Keys(data))), data
}

// withoutCredentials replaces each credential with a reference to the Secret.
func (p Pod) withoutCredentials(env []mysqlv1.EnvVar) []mysqlv1.EnvVar {
	name, data := p.credentials(env)
	env = slices.Clone(env)
	for i, v := range env {
		if data[v.Name] != nil {
			ref := &mysqlv1.SecretKeyReference{Name: name, Key: v.Name}
			env[i] = mysqlv1.EnvVar{Name: v.Name, SecretKeyRef: ref}
		}
	}
	return env
}
