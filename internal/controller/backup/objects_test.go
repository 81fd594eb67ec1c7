// SPDX-License-Identifier: Apache-2.0

package backup_test

import (
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/controller/backup"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterbackup"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

func TestBackupObjectsInheritMetadata(t *testing.T) {
	e := newEnv(t)
	e.newCluster(&mysqlv1.BackupSpec{})
	inherit := func(entries map[string]string) {
		e.editCluster(func(c *mysqlv1.MySQLCluster) {
			c.Spec.InheritedMetadata = mysqlv1.InheritedMetadata{Labels: entries, Annotations: entries}
		})
		e.round()
	}
	check := func(want string, more ...metav1.Object) {
		archiver := get(e, naming.Archiver("shop"), &appsv1.Deployment{})
		for _, object := range append(more,
			archiver, &archiver.Spec.Template, &e.allBackups()[0],
			get(e, naming.BackupPVC("shop"), &corev1.PersistentVolumeClaim{}),
			get(e, naming.SecretBackup("shop"), &corev1.Secret{}),
			get(e, naming.BackupNetworkPolicy("shop"), &networkingv1.NetworkPolicy{}),
		) {
			if object.GetLabels()["team"] != want || object.GetAnnotations()["team"] != want {
				t.Errorf("%T %s has %v and %v, want team=%q", object, object.GetName(), object.GetLabels(), object.GetAnnotations(), want)
			}
		}
	}
	inherit(map[string]string{"team": "db", "typo": "not a label value"})
	job, _ := e.job()
	created := []metav1.Object{job, &job.Spec.Template}
	for _, volume := range job.Spec.Template.Spec.Volumes {
		if volume.Ephemeral != nil {
			created = append(created, volume.Ephemeral.VolumeClaimTemplate)
		}
	}
	check("db", created...)
	inherit(map[string]string{"team": "shop"})
	check("shop")
	inherit(nil)
	check("")
}

func TestDisabledNetworkPolicyOfBackupPodsIsDeleted(t *testing.T) {
	e := newEnv(t)
	e.newCluster(nil)
	for _, enabled := range []bool{true, false} {
		e.editCluster(func(c *mysqlv1.MySQLCluster) { c.Spec.NetworkPolicy.Enabled = &enabled })
		e.round()
		if exists := e.exists(naming.BackupNetworkPolicy("shop"), &networkingv1.NetworkPolicy{}); exists != enabled {
			t.Errorf("with enabled: %t, the policy exists: %t", enabled, exists)
		}
	}
}

func TestBackupPodsHaveAUserInANamespaceWithoutAUIDRange(t *testing.T) {
	e := newEnv(t)
	e.backups.(*backup.Reconciler).Platform.AssignsUsers = true
	e.clusters.(*clusterbackup.Reconciler).Platform.AssignsUsers = true
	e.newCluster(&mysqlv1.BackupSpec{})
	e.round()
	job, _ := e.job()
	archiver := get(e, naming.Archiver("shop"), &appsv1.Deployment{})
	if job.Spec.Template.Spec.SecurityContext.RunAsUser == nil || archiver.Spec.Template.Spec.SecurityContext.RunAsUser == nil {
		t.Error("the backup pod or the archiver has no UID")
	}
}
