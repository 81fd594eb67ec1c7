// SPDX-License-Identifier: Apache-2.0

package backuppod_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	appsv1ac "k8s.io/client-go/applyconfigurations/apps/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/backuppod"
)

func wantSame[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("%s (-want +got):\n%s", what, diff)
	}
}

func TestEachObjectStoreHasItsOwnDefaultSecret(t *testing.T) {
	p := newPod(t, task.KindDelete)
	p.Paths = []mysqlv1.StoragePath{"s3://one", "azure://two", "gs://three"}
	azure := backuppod.Secret{Name: "azure-credentials", Keys: []string{"AZURE_STORAGE_ACCOUNT"}}
	want := []backuppod.Secret{
		{Name: "s3-credentials", Keys: []string{"AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"}},
		azure,
		{Name: "gcs-credentials", Keys: []string{"credentials.json"}},
	}
	wantSame(t, "Secrets", backuppod.RequiredSecrets(p), want)
	template, decoded := build(t, p)
	for i, store := range decoded.Stores {
		wantSame(t, store.Path, volumeAt(t, template.Spec, store.CredentialsDir).Secret.SecretName, want[i].Name)
	}
	wantSame(t, "label without identity", template.Labels["azure.workload.identity/use"], "")

	p.Access.ServiceAccountName = "backups"
	wantSame(t, "Secrets with identity", backuppod.RequiredSecrets(p), []backuppod.Secret{azure})
	template, _ = build(t, p)
	wantSame(t, "label with identity", template.Labels["azure.workload.identity/use"], "true")

	p.Access = mysqlv1.StorageAccess{S3SecretRef: &mysqlv1.ObjectReference{Name: "all"}}
	for i := range want {
		want[i].Name = "all"
	}
	wantSame(t, "one Secret", backuppod.RequiredSecrets(p), want)
}

func TestPodsGetTheUsersVariablesAndMetadata(t *testing.T) {
	p := newPod(t, task.KindDelete)
	ref := &mysqlv1.SecretKeyReference{Name: "proxy", Key: "url"}
	p.Cluster.Spec.Backup = &mysqlv1.BackupSpec{Pods: &mysqlv1.BackupPods{
		Env:         []mysqlv1.EnvVar{{Name: "A", Value: "$(KEELSON_TASK)$$"}, {Name: "B", SecretKeyRef: ref}},
		Labels:      map[string]string{"team": "db", naming.LabelCluster: "shop", naming.LabelTask: "other"},
		Annotations: map[string]string{"note": "text"},
	}}
	template, _ := build(t, p)
	wantSame(t, "variables", template.Spec.Containers[0].Env[1:], []corev1.EnvVar{
		{Name: "A", Value: "$$(KEELSON_TASK)$$$$"},
		{Name: "B", ValueFrom: &corev1.EnvVarSource{SecretKeyRef: &corev1.SecretKeySelector{
			Name: "proxy", Key: "url",
		}}},
	})
	wantSame(t, "Secrets", backuppod.RequiredSecrets(p), []backuppod.Secret{{Name: "proxy", Keys: []string{"url"}}})
	wantSame(t, "annotations", template.Annotations, map[string]string{"note": "text", resources.AnnotationEvictableVolumes: "work,tmp"})
	labels := template.Labels
	wantSame(t, "labels", []string{labels["team"], labels[naming.LabelCluster], labels[naming.LabelTask]},
		[]string{"db", "", string(task.KindDelete)})
}

func TestOperatorsProxyReachesOnlyPodsThatNeedIt(t *testing.T) {
	operators, own := corev1.EnvVar{Name: "HTTPS_PROXY", Value: "http://a"}, corev1.EnvVar{Name: "https_proxy", Value: "http://b"}
	exceptions := corev1.EnvVar{Name: "no_proxy", Value: "s3.example"}
	for name, test := range map[string]struct {
		path        mysqlv1.StoragePath
		given, want []corev1.EnvVar
		inherited   bool
	}{
		"bucket":         {"gs://one", nil, []corev1.EnvVar{operators, {Name: "NO_PROXY", Value: ".svc"}}, true},
		"volume":         {"local://pvc", nil, []corev1.EnvVar{}, false},
		"own proxy":      {"s3://one", []corev1.EnvVar{own}, []corev1.EnvVar{own}, false},
		"own exceptions": {"s3://one", []corev1.EnvVar{exceptions}, []corev1.EnvVar{operators, exceptions}, true},
	} {
		p, pods := newPod(t, task.KindBackup), &mysqlv1.BackupPods{}
		for _, variable := range test.given {
			pods.Env = append(pods.Env, mysqlv1.EnvVar{Name: variable.Name, Value: variable.Value})
		}
		p.Paths, p.Cluster.Spec.Backup = []mysqlv1.StoragePath{test.path}, &mysqlv1.BackupSpec{Pods: pods}
		p.Platform.Proxy = map[string]string{operators.Name: operators.Value, "NO_PROXY": ".svc"}
		template, decoded := build(t, p)
		wantSame(t, name, template.Spec.Containers[0].Env[1:], test.want)
		wantSame(t, name, decoded.Stores[0].InheritedProxy, test.inherited)
	}
}

func TestSiteAgentGetsTheProxyForTheOtherSitesBucket(t *testing.T) {
	p := newPod(t, task.KindSite)
	p.Platform.Proxy = map[string]string{"HTTPS_PROXY": "http://a"}
	p.Cluster.Spec.Sites = &mysqlv1.SitesSpec{Peers: []mysqlv1.SitePeer{{Name: "b", Archive: &mysqlv1.SiteArchive{StoragePath: "s3://one"}}}}
	template, _ := build(t, backuppod.ForSite(resources.Input{Cluster: p.Cluster, Platform: p.Platform}))
	wantSame(t, "variables", template.Spec.Containers[0].Env[1:], []corev1.EnvVar{{Name: "HTTPS_PROXY", Value: "http://a"}})
}

func archiverOf(p backuppod.Pod) (*appsv1ac.DeploymentApplyConfiguration, error) {
	archiver, err := backuppod.ForArchiver(resources.Input{Cluster: p.Cluster, Platform: p.Platform})
	if err != nil {
		return nil, err
	}
	return backuppod.Deployment(archiver)
}

func TestCredentialsOfADeletionOutliveTheCluster(t *testing.T) {
	for kind, want := range map[task.Kind]string{task.KindBackup: "MySQLCluster", task.KindDelete: "MySQLBackup"} {
		p := newPod(t, kind)
		p.Owner.Kind, p.Paths = "MySQLBackup", []mysqlv1.StoragePath{"s3://one"}
		p.Platform.Proxy = map[string]string{"HTTPS_PROXY": "token@proxy:3128"}
		wantSame(t, string(kind), *backuppod.CredentialsSecret(p).OwnerReferences[0].Kind, want)
		if p.Paths[0] = "local://pvc"; backuppod.CredentialsSecret(p) != nil {
			t.Errorf("%s: a namespace that needs no proxy gets its password", kind)
		}
	}
}

func TestAutoscalersKeepLongJobsButNotTheArchiver(t *testing.T) {
	const karpenter, autoscaler = "karpenter.sh/do-not-disrupt", "cluster-autoscaler.kubernetes.io/safe-to-evict"
	for _, kind := range []task.Kind{task.KindBackup, task.KindRestore, task.KindDrill} {
		p := newPod(t, kind)
		p.Paths = []mysqlv1.StoragePath{"s3://bucket"}
		template, _ := build(t, p)
		wantSame(t, string(kind), template.Annotations, map[string]string{karpenter: "true", autoscaler: "false"})
	}
	p := newPod(t, task.KindBackup)
	archiver, err := archiverOf(p)
	if err != nil || archiver.Spec.Template.Annotations[karpenter]+archiver.Spec.Template.Annotations[autoscaler] != "" {
		t.Errorf("archiver = %+v, %v; want it to be evictable", archiver, err)
	}
	p.Cluster.Spec.Backup = &mysqlv1.BackupSpec{Pods: &mysqlv1.BackupPods{Annotations: map[string]string{karpenter: "false"}}}
	template, _ := build(t, p)
	wantSame(t, "overridden", template.Annotations[karpenter], "false")
}
