// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"filippo.io/age"
	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

const (
	crdTimeout   = 3 * time.Minute
	noFinalizers = `{"metadata":{"finalizers":null}}`
)

// crdSet holds the manifests of the operator's CRDs by name.
type crdSet map[string]*unstructured.Unstructured

func crdNamed(name string) *unstructured.Unstructured {
	crd := &unstructured.Unstructured{}
	crd.SetAPIVersion("apiextensions.k8s.io/v1")
	crd.SetKind("CustomResourceDefinition")
	crd.SetName(name)
	return crd
}

// saveCRDs reads the operator's CRDs and installs them again when the test ends. It fails if they have any objects,
// which the test would delete.
func saveCRDs(t *testing.T) crdSet {
	t.Helper()
	list := &unstructured.UnstructuredList{Object: crdNamed("").Object}
	must(t, env.List(t.Context(), list))
	saved := crdSet{}
	for _, live := range list.Items {
		if group, _, _ := unstructured.NestedString(live.Object, "spec", "group"); group != naming.Group {
			continue
		}
		kind, _, _ := unstructured.NestedString(live.Object, "spec", "names", "listKind")
		objects := &unstructured.UnstructuredList{}
		objects.SetGroupVersionKind(mysqlv1.GroupVersion.WithKind(kind))
		eventually(t, time.Minute, func() error {
			if err := env.List(t.Context(), objects); err != nil || len(objects.Items) == 0 {
				return err
			}
			return fmt.Errorf("this test deletes CRD %s, which has an object in namespace %s; delete the object first",
				live.GetName(), objects.Items[0].GetNamespace())
		})
		crd := crdNamed(live.GetName())
		crd.SetLabels(live.GetLabels())
		crd.SetAnnotations(live.GetAnnotations())
		crd.Object["spec"] = live.Object["spec"]
		saved[crd.GetName()] = crd
	}
	t.Cleanup(func() { saved.install(context.WithoutCancel(t.Context()), t) })
	return saved
}

// apply applies the CRDs as an installation does, which has no effect on one that is terminating. It returns an error
// unless all of them can be used.
func (s crdSet) apply(ctx context.Context) error {
	var failed error
	for name, saved := range s {
		crd := saved.DeepCopy()
		err := env.Apply(ctx, client.ApplyConfigurationFromUnstructured(crd), client.FieldOwner("kubectl"), client.ForceOwnership)
		conditions, _, _ := unstructured.NestedSlice(crd.Object, "status", "conditions")
		established := slices.ContainsFunc(conditions, func(c any) bool {
			return c.(map[string]any)["type"] == "Established" && c.(map[string]any)["status"] == "True"
		})
		if err == nil && (!established || crd.GetDeletionTimestamp() != nil) {
			err = fmt.Errorf("CRD %s cannot be used: %v", name, conditions)
		}
		failed = errors.Join(failed, err)
	}
	return failed
}

func (s crdSet) install(ctx context.Context, t *testing.T) {
	t.Helper()
	must(t, framework.Poll(ctx, crdTimeout, func() error { return s.apply(ctx) }))
}

// delete deletes the CRDs, and waits until all but the MySQLCluster CRD are gone.
func (s crdSet) delete(t *testing.T) {
	t.Helper()
	for name := range s {
		must(t, client.IgnoreNotFound(env.Delete(t.Context(), crdNamed(name))))
	}
	for name := range s {
		if name != naming.ClusterCRD {
			awaitRemoval(t, crdNamed(name))
		}
	}
}

func awaitRemoval(t *testing.T, object client.Object) {
	t.Helper()
	eventually(t, crdTimeout, func() error {
		if err := env.Get(t.Context(), client.ObjectKeyFromObject(object), object); !apierrors.IsNotFound(err) {
			return errors.Join(err, fmt.Errorf("%s still exists, with finalizers %v", object.GetName(), object.GetFinalizers()))
		}
		return nil
	})
}

// durableObjects describes the PVCs and Secrets that the data of a cluster and its backups depend on.
func durableObjects(t *testing.T, c *mysqlv1.MySQLCluster) map[string]string {
	t.Helper()
	found := map[string]string{}
	for name, object := range map[string]client.Object{
		naming.PVC(naming.Instance(c.Name, 0)): &corev1.PersistentVolumeClaim{},
		naming.BackupPVC(c.Name):               &corev1.PersistentVolumeClaim{},
		naming.SecretApp(c.Name):               &corev1.Secret{},
		naming.SecretInternal(c.Name):          &corev1.Secret{},
		c.Spec.Backup.EncryptionSecretRef.Name: &corev1.Secret{},
	} {
		must(t, env.Get(t.Context(), client.ObjectKey{Namespace: c.Namespace, Name: name}, object))
		if object.GetDeletionTimestamp() != nil || len(object.GetOwnerReferences()) > 0 {
			t.Fatalf("%s is terminating or has an owner", name)
		}
		found[name] = string(object.GetUID())
	}
	return found
}

// deleteWithoutOperator stops the operator and its webhooks, and deletes the CRDs. The cluster's finalizer keeps its
// CRD terminating. The returned function starts the operator.
func deleteWithoutOperator(t *testing.T, crds crdSet, c *mysqlv1.MySQLCluster) (operate func()) {
	t.Helper()
	operate = withoutOperator(t)
	crds.delete(t)
	eventually(t, crdTimeout, func() error {
		if now, err := env.Read(t.Context(), c); err != nil || now.DeletionTimestamp != nil {
			return err
		}
		return errors.New("the cluster is not terminating")
	})
	return operate
}

// The test deletes the CRDs of the whole Kubernetes cluster, so it must not be parallel.
func TestUninstallKeepsVolumesAndBackups(t *testing.T) {
	const rows = "SELECT GROUP_CONCAT(id ORDER BY id) FROM shop.t"
	ns := namespace(t)
	crds := saveCRDs(t)
	identity, err := age.GenerateX25519Identity()
	must(t, err)
	createSecret(t, ns, "key", naming.KeyAgeIdentity, identity.String())
	wanted := manifest(t, ns, "one_instance")
	wanted.Spec.DeletionPolicy = mysqlv1.DeletionDelete
	wanted.Spec.Backup = &mysqlv1.BackupSpec{}
	wanted.Spec.Backup.EncryptionSecretRef = &mysqlv1.ObjectReference{Name: "key"}
	c, instance := backedUp(t, wanted.DeepCopy()), naming.Instance(wanted.Name, 0)
	mustLocal(t, ns, instance, "CREATE DATABASE shop; CREATE TABLE shop.t (id INT PRIMARY KEY); INSERT INTO shop.t VALUES (1), (2)")
	before := durableObjects(t, c)

	// The automatic backup exists too, so this one is not protected as the last full backup.
	backup := &mysqlv1.MySQLBackup{Namespace: ns, Name: "dependent", OwnerReferences: []metav1.OwnerReference{
		{APIVersion: mysqlv1.GroupVersion.String(), Kind: "MySQLCluster", Name: c.Name, UID: c.UID},
	}}
	backup.Spec.MySQLClusterRef.Name, backup.Spec.DeletionPolicy = c.Name, mysqlv1.BackupDelete
	must(t, env.Create(t.Context(), backup))
	finishes(t, backup, mysqlv1.OperationCompleted, "")

	// The steps are not subtests, because each needs the installation that the previous one leaves.
	reinstall := func(after string) {
		t.Helper()
		t.Logf("%s: reinstalling after %s", time.Now().Format(time.TimeOnly), after)
		crds.install(t.Context(), t)
		awaitRemoval(t, wanted.DeepCopy())
		if diff := cmp.Diff(before, durableObjects(t, wanted)); diff != "" {
			t.Fatalf("objects were replaced (-before +after):\n%s", diff)
		}
		eventually(t, time.Minute, func() error { return env.Create(t.Context(), wanted.DeepCopy()) })
		ready(t, wanted, backupTimeout)
		eventually(t, crdTimeout, func() error {
			if got, err := env.SQL(t.Context(), ns, instance, rows); err != nil || got != "1,2" {
				return errors.Join(err, fmt.Errorf("the rows are %q", got))
			}
			return nil
		})
	}

	must(t, env.Delete(t.Context(), crdNamed(naming.ClusterCRD), client.PropagationPolicy(metav1.DeletePropagationForeground)))
	awaitRemoval(t, crdNamed(naming.ClusterCRD))
	awaitRemoval(t, backup.DeepCopy()) // garbage-collected while its own CRD is intact
	crds.delete(t)
	reinstall("a deletion under a running operator")

	operate := deleteWithoutOperator(t, crds, wanted)
	mergePatch(t, wanted.DeepCopy(), noFinalizers)
	awaitRemoval(t, crdNamed(naming.ClusterCRD))
	crds.install(t.Context(), t)
	operate()
	reinstall("the removal of the cluster's finalizer")

	// The terminating cluster stays in etcd, and reappears under a CRD that is not terminating.
	operate = deleteWithoutOperator(t, crds, wanted)
	mergePatch(t, crdNamed(naming.ClusterCRD), noFinalizers)
	awaitRemoval(t, crdNamed(naming.ClusterCRD))
	crds.install(t.Context(), t)
	operate()
	reinstall("the removal of the CRD's finalizer")

	operate = deleteWithoutOperator(t, crds, wanted)
	if crds.apply(t.Context()) == nil {
		t.Fatal("the MySQLCluster CRD is not terminating")
	}
	operate()
	reinstall("an operator started while the CRD was terminating")

	from := mysqlv1.RecoverySpec{
		StoragePath: backup.Status.BackupPath, SourceCluster: c.Name, SnapshotID: backup.Status.SnapshotID,
		EncryptionSecretRef: wanted.Spec.Backup.EncryptionSecretRef,
	}
	restored := ready(t, beginRecovery(t, ns, "restored", from), backupTimeout)
	if got := mustLocal(t, ns, naming.Instance(restored.Name, 0), rows); got != "1,2" {
		t.Errorf("the backup has the rows %q", got)
	}
}
