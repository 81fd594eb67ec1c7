// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/kube/runrecord"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

func TestPlatformNamespaceIsRestored(t *testing.T) {
	t.Parallel()
	namespaceIsRestored(t, imitateVelero)
}

// namespaceBackup backs up the objects of a namespace, and returns the function that restores them.
type namespaceBackup func(t *testing.T, ns string) (restore func())

func namespaceIsRestored(t *testing.T, backUp namespaceBackup) {
	t.Helper()
	c := manifest(t, namespace(t), "two_instances")
	c.Spec.Backup, c.Spec.Router = &mysqlv1.BackupSpec{}, framework.Router()
	backedUp(t, c)
	a, shop := application(t, c), givenAUser(t, c)
	oldest := slices.Collect(maps.Keys(backupIDs(t, c)))[0]
	undoDrop(t, c, a)
	a.write(t, "INSERT INTO t VALUES (3)")
	becomes(t, c, backupTimeout, state{mysqlv1.ConditionBackedUp, metav1.ConditionTrue, ""})
	before, ids := ready(t, c, backupTimeout), backupIDs(t, c)

	replaceNamespace(t, c.Namespace, backUp)

	ready(t, c, backupTimeout)
	hasRouters(t, c, 2, 2*time.Minute)
	becomes(t, c, backupTimeout, state{mysqlv1.ConditionBinlogsArchived, metav1.ConditionTrue, ""})
	becomes(t, c, backupTimeout, state{mysqlv1.ConditionBackedUp, metav1.ConditionTrue, ""})
	eventually(t, time.Minute, func() error {
		_, err := shop.sql(t.Context(), naming.Router(c.Name), "INSERT INTO served () VALUES ()")
		return err
	})
	eventually(t, time.Minute, func() error {
		must(t, env.Get(t.Context(), client.ObjectKeyFromObject(shop.user), shop.user))
		if conditions := shop.user.Status.Conditions; !meta.IsStatusConditionTrue(conditions, string(mysqlv1.ConditionReady)) {
			return fmt.Errorf("the user has the conditions %v", conditions)
		}
		return nil
	})
	recovered(t, c.Namespace, "oldest", mysqlv1.RecoverySpec{BackupRef: &mysqlv1.ObjectReference{Name: oldest}}).expect(t, "SHOW TABLES LIKE 't'", "")

	a.expect(t, listRows, "1,2,3")
	var restores mysqlv1.MySQLRestoreList
	must(t, env.List(t.Context(), &restores, client.InNamespace(c.Namespace)))
	finishes(t, &restores.Items[0], mysqlv1.OperationCompleted, "")
	if now := read(t, c); now.Status.HA.ClusterUID != before.Status.HA.ClusterUID || now.Status.Restore != nil {
		t.Errorf("the restore has run again: %+v", now.Status.Restore)
	}
	if now := backupIDs(t, c); !maps.Equal(ids, now) {
		t.Errorf("the backups changed from %v to %v", ids, now)
	}
}

// backupIDs returns the ID of each MySQLBackup by name, once its result is recorded.
func backupIDs(t *testing.T, c *mysqlv1.MySQLCluster) map[string]string {
	t.Helper()
	ids := map[string]string{}
	eventually(t, backupTimeout, func() error {
		var list mysqlv1.MySQLBackupList
		must(t, env.List(t.Context(), &list, client.InNamespace(c.Namespace)))
		for _, b := range list.Items {
			if ids[b.Name] = b.Status.SnapshotID; b.Status.Phase != mysqlv1.OperationCompleted || runrecord.Outdated(&b) {
				return fmt.Errorf("MySQLBackup %s has the status %+v", b.Name, b.Status)
			}
		}
		return nil
	})
	return ids
}

func imitateVelero(t *testing.T, ns string) (restore func()) {
	t.Helper()
	objects := exportNamespace(t, ns)
	return func() {
		for _, o := range objects {
			must(t, client.IgnoreAlreadyExists(env.Create(t.Context(), o)))
		}
	}
}

// exportNamespace returns the objects in the order in which Velero restores them, without status, UIDs and owners.
func exportNamespace(t *testing.T, ns string) (objects []*unstructured.Unstructured) {
	t.Helper()
	included, err := labels.Parse("velero.io/exclude-from-backup!=true")
	must(t, err)
	const own = "mysql.keelson.dev/v1:"
	for _, kind := range []string{
		"v1:PersistentVolumeClaim", "v1:ServiceAccount", "v1:Secret", "v1:ConfigMap", "v1:Pod", "apps/v1:ReplicaSet", "v1:Service",
		"apps/v1:ControllerRevision", "apps/v1:Deployment", "batch/v1:Job", own + "MySQLBackup", own + "MySQLCluster", own + "MySQLDatabase",
		own + "MySQLRestore", own + "MySQLUser", "networking.k8s.io/v1:NetworkPolicy", "policy/v1:PodDisruptionBudget", "apps/v1:StatefulSet",
	} {
		apiVersion, name, _ := strings.Cut(kind, ":")
		list := &unstructured.UnstructuredList{Object: map[string]any{"apiVersion": apiVersion, "kind": name + "List"}}
		must(t, env.List(t.Context(), list, client.InNamespace(ns), client.MatchingLabelsSelector{Selector: included}))
		for _, o := range list.Items {
			removed := "status metadata.uid metadata.resourceVersion metadata.ownerReferences spec.nodeName spec.clusterIPs"
			if address, _, _ := unstructured.NestedString(o.Object, "spec", "clusterIP"); address != corev1.ClusterIPNone {
				removed += " spec.clusterIP"
			}
			for field := range strings.FieldsSeq(removed) {
				unstructured.RemoveNestedField(o.Object, strings.Split(field, ".")...)
			}
			unstructured.RemoveNestedField(o.Object, "metadata", "annotations", "pv.kubernetes.io/bind-completed")
			if o.GetDeletionTimestamp() == nil {
				objects = append(objects, &o)
			}
		}
	}
	return objects
}

// replaceNamespace backs up a namespace, deletes it but not its volumes, and restores it.
func replaceNamespace(t *testing.T, name string, backUp namespaceBackup) {
	t.Helper()
	var claims corev1.PersistentVolumeClaimList
	must(t, env.List(t.Context(), &claims, client.InNamespace(name)))
	patchVolumes := func(patch string) {
		for _, claim := range claims.Items {
			if claim.Labels["velero.io/exclude-from-backup"] == "" {
				mergePatch(t, &corev1.PersistentVolume{Name: claim.Spec.VolumeName}, patch)
			}
		}
	}
	patchVolumes(`{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}`)
	restore := backUp(t, name)
	ns := &corev1.Namespace{}
	must(t, env.Get(t.Context(), client.ObjectKey{Name: name}, ns))
	must(t, env.Delete(t.Context(), ns))
	eventually(t, backupTimeout, func() error {
		// Without a change, the namespace controller waits for half of the pods' grace period.
		poke := fmt.Appendf(nil, `{"metadata":{"annotations":{"example.com/poke":"%d"}}}`, time.Now().Unix()/5)
		must(t, client.IgnoreNotFound(env.Patch(t.Context(), ns, client.RawPatch(client.Merge.Type(), poke))))
		return env.Create(t.Context(), &corev1.Namespace{Name: name, Labels: ns.Labels})
	})
	patchVolumes(`{"spec":{"claimRef":{"uid":null,"resourceVersion":null}}}`)
	restore()
	patchVolumes(`{"spec":{"persistentVolumeReclaimPolicy":"Delete"}}`)
}
