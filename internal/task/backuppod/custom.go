// SPDX-License-Identifier: Apache-2.0

package backuppod

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// Keys that other controllers read.
const (
	// labelAzureIdentity makes the webhook of Microsoft Entra Workload ID give a pod its token.
	labelAzureIdentity     = "azure.workload.identity/use"
	labelNoVeleroBackup    = "velero.io/exclude-from-backup"
	annotationDoNotDisrupt = "karpenter.sh/do-not-disrupt"
	annotationSafeToEvict  = "cluster-autoscaler.kubernetes.io/safe-to-evict"
)

// customization returns spec.backup.pods. It may be nil.
func (p Pod) customization() *mysqlv1.BackupPods {
	if p.Cluster == nil || p.Cluster.Spec.Backup == nil {
		return nil
	}
	return p.Cluster.Spec.Backup.Pods
}

// EnvSecrets returns the Secrets that spec.backup.pods refers to. pods may be nil.
func EnvSecrets(pods *mysqlv1.BackupPods) []Secret {
	var secrets []Secret
	for _, variable := range ptr.Deref(pods, mysqlv1.BackupPods{}).Env {
		if ref := variable.SecretKeyRef; ref != nil {
			secrets = append(secrets, Secret{Name: ref.Name, Keys: []string{secretKey(ref)}})
		}
	}
	return secrets
}

func secretKey(ref *mysqlv1.SecretKeyReference) string { return cmp.Or(ref.Key, "password") }

// addEnv adds the user's variables. A pod that uses an object store also gets the operator's proxy, unless the user
// has named one.
func (l *layout) addEnv(pods *mysqlv1.BackupPods, proxy map[string]string) {
	given := ptr.Deref(pods, mysqlv1.BackupPods{}).Env
	isSet := func(name string) bool {
		return slices.ContainsFunc(given, func(v mysqlv1.EnvVar) bool { return strings.EqualFold(v.Name, name) })
	}
	inherits := false
	for i, store := range l.task.Stores {
		if store.CredentialsDir != "" && len(proxy) > 0 && !isSet("HTTPS_PROXY") && !isSet("HTTP_PROXY") {
			l.task.Stores[i].InheritedProxy, inherits = true, true
		}
	}
	for _, name := range slices.Sorted(maps.Keys(proxy)) {
		if inherits && !isSet(name) {
			l.env = append(l.env, mysqlv1.EnvVar{Name: name, Value: proxy[name]})
		}
	}
	l.env = append(l.env, given...)
}

func envVar(v mysqlv1.EnvVar) corev1.EnvVar {
	if ref := v.SecretKeyRef; ref != nil {
		return corev1.EnvVar{Name: v.Name, ValueFrom: &corev1.EnvVarSource{SecretKeyRef: &corev1.SecretKeySelector{
			Name: ref.Name, Key: secretKey(ref),
		}}}
	}
	// The kubelet would expand $(NAME), and turn $$ in a password into $.
	return corev1.EnvVar{Name: v.Name, Value: strings.ReplaceAll(v.Value, "$", "$$")}
}

// podMeta returns the labels and annotations of the pod.
func (p Pod) podMeta(files *layout) metav1.ObjectMeta {
	meta := metav1.ObjectMeta{Annotations: p.evictionAnnotations(files)}
	if slices.ContainsFunc(files.task.Stores, usesAzureIdentity) {
		metav1.SetMetaDataLabel(&meta, labelAzureIdentity, "true")
	}
	// Reserved keys can be stored while no webhook answers. naming.LabelCluster would add the pod to the Services.
	given := ptr.Deref(p.customization(), mysqlv1.BackupPods{})
	for key, value := range given.Labels {
		if !naming.IsOperatorLabel(key) && !naming.IsControllerLabel(key) {
			metav1.SetMetaDataLabel(&meta, key, value)
		}
	}
	for key, value := range given.Annotations {
		if !naming.IsOperatorKey(key) {
			metav1.SetMetaDataAnnotation(&meta, key, value)
		}
	}
	if p.CredentialsVersion != "" {
		metav1.SetMetaDataAnnotation(&meta, naming.AnnotationEnvVersion, p.CredentialsVersion)
	}
	for key, value := range p.labels() {
		metav1.SetMetaDataLabel(&meta, key, value)
	}
	for _, pvc := range files.pvcs {
		meta.Labels[naming.LabelUsesPVC(pvc)] = "true"
	}
	return inherit(p.Cluster, meta)
}

// evictionAnnotations keeps autoscalers from evicting the Jobs that run for hours and would start again. It lets them
// evict the other pods, of which the archiver would keep its node forever.
func (p Pod) evictionAnnotations(files *layout) map[string]string {
	switch {
	case !p.Task.Kind.Has(task.NeedsMySQL):
		var local []string
		for _, volume := range files.volumes {
			if volume.EmptyDir != nil {
				local = append(local, volume.Name)
			}
		}
		return map[string]string{resources.AnnotationEvictableVolumes: strings.Join(local, ",")}
	case len(files.pvcs) > 0: // GKE Autopilot refuses annotationSafeToEvict on a pod with pod affinity
		return map[string]string{annotationDoNotDisrupt: "true"}
	}
	return map[string]string{annotationDoNotDisrupt: "true", annotationSafeToEvict: "false"}
}

func usesAzureIdentity(store task.Store) bool {
	return store.WebIdentity && strings.HasPrefix(store.Path, spec.SchemeAzure+"://")
}
