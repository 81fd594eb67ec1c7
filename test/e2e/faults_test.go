// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

// Bootstrap completes once, even if the operator is killed at each of its stages.
func TestOperatorKilledDuringBootstrap(t *testing.T) {
	c := create(t, namespace(t), "three_instances")
	for _, reached := range []func(*mysqlv1.MySQLCluster) bool{
		func(c *mysqlv1.MySQLCluster) bool { return c.Status.HA != nil && c.Status.HA.Bootstrapping != "" },
		func(c *mysqlv1.MySQLCluster) bool { return c.Status.HA != nil && c.Status.HA.Bootstrapped },
		func(c *mysqlv1.MySQLCluster) bool { return c.Status.HA != nil && c.Status.HA.Opened },
	} {
		eventually(t, 3*time.Minute, func() error {
			now, err := env.Read(t.Context(), c)
			if err == nil && !reached(now) {
				err = fmt.Errorf("not reached: %+v", now.Status.HA)
			}
			return err
		})
		killOperator(t)
	}
	now := ready(t, c, 5*time.Minute)
	if now.Status.HA.Epoch != 1 {
		t.Errorf("epoch = %d: the cluster was initialized twice", now.Status.HA.Epoch)
	}
	mustLocal(t, c.Namespace, now.Status.Primary, "CREATE DATABASE afterwards")
	equalSets(t, now)
}

// A MySQLCluster that is deleted during initialization or during a clone leaves no objects behind.
func TestDeletionDuringBootstrapLeavesNothing(t *testing.T) {
	for name, reached := range map[string]func(*mysqlv1.MySQLCluster) bool{
		"while the first instance is initialized": func(c *mysqlv1.MySQLCluster) bool {
			return c.Status.HA != nil && c.Status.HA.Bootstrapping != ""
		},
		"while another instance is cloned": func(c *mysqlv1.MySQLCluster) bool {
			return slices.ContainsFunc(c.Status.Instances, func(i mysqlv1.InstanceStatus) bool { return i.State == "Cloning" })
		},
	} {
		t.Run(name, func(t *testing.T) {
			ns := namespace(t)
			c := manifest(t, ns, "three_instances")
			c.Spec.DeletionPolicy = mysqlv1.DeletionDelete
			must(t, env.Create(t.Context(), c))
			eventually(t, 3*time.Minute, func() error {
				now, err := env.Read(t.Context(), c)
				if err == nil && !reached(now) {
					err = fmt.Errorf("not reached: %+v", now.Status)
				}
				return err
			})
			deleteCluster(t, c)
			nothingLeft(t, ns)
		})
	}
}

// killOperator deletes the operator's pods with a grace period of zero.
func killOperator(t *testing.T) {
	t.Helper()
	d, err := operator(t.Context())
	must(t, err)
	must(t, env.DeleteAllOf(t.Context(), &corev1.Pod{}, client.InNamespace(d.Namespace),
		client.MatchingLabels(d.Spec.Selector.MatchLabels), client.GracePeriodSeconds(0)))
}

// The only replica loses its volume while a write waits for it. The cluster recovers automatically (ADR 0011).
func TestTwoInstancesLoseOne(t *testing.T) {
	c := create(t, namespace(t), "two_instances")
	now := ready(t, c, 4*time.Minute)
	a := application(t, c)
	a.write(t, "CREATE TABLE t (id INT PRIMARY KEY, v VARCHAR(20)); INSERT INTO t VALUES (1, 'hello')")
	name := aReplica(now)
	old := framework.Incarnation(now, name)
	must(t, env.Wipe(t.Context(), now.Namespace, name))
	waiting := make(chan error, 1)
	go func() {
		_, err := a.sql(t.Context(), naming.ServiceRW(c.Name), "INSERT INTO t VALUES (2, 'waits')")
		waiting <- err
	}()
	eventually(t, 5*time.Minute, func() error {
		now = ready(t, c, 5*time.Minute)
		if framework.Incarnation(now, name) == old {
			return errors.New("the old incarnation is still in the set")
		}
		return nil
	})
	if got := a.write(t, "SELECT v FROM t WHERE id = 1"); got != "hello" {
		t.Errorf("the acknowledged row is %q", got)
	}
	select {
	case err := <-waiting:
		// Closing the primary kills the session. If the write was acknowledged before or after that, it must exist.
		if got := a.write(t, "SELECT COUNT(*) FROM t WHERE id = 2"); err == nil && got != "1" {
			t.Errorf("the write that waited was acknowledged, and %s rows are there", got)
		}
	case <-time.After(time.Minute):
		t.Error("the write still waits although the cluster is Ready")
	}
	equalSets(t, now)
}

// A cluster that is recreated over its retained PVCs has its data, and gets working Secrets even if they were deleted.
func TestRetainedVolumesAreAdopted(t *testing.T) {
	c := create(t, namespace(t), "three_instances")
	ready(t, c, 4*time.Minute)
	a := application(t, c)
	a.write(t, "CREATE TABLE t (id INT PRIMARY KEY, v VARCHAR(20)); INSERT INTO t VALUES (1, 'hello')")
	deleteCluster(t, c)
	for _, secret := range []string{naming.SecretInternal(c.Name), naming.SecretApp(c.Name)} {
		must(t, env.Delete(t.Context(), &corev1.Secret{Namespace: c.Namespace, Name: secret}))
	}
	must(t, env.Delete(t.Context(), &corev1.Pod{Namespace: a.Namespace, Name: a.Pod}))
	again := create(t, c.Namespace, "three_instances")
	ready(t, again, 4*time.Minute)
	eventually(t, time.Minute, func() error {
		if err := env.Get(t.Context(), client.ObjectKey{Namespace: a.Namespace, Name: a.Pod}, &corev1.Pod{}); !apierrors.IsNotFound(err) {
			return errors.Join(errors.New("the application's old pod is still there"), err)
		}
		return nil
	})
	a = application(t, again)
	a.seesHello(t, "SELECT v FROM t WHERE id = 1") // the new password is set as soon as the primary has opened
}

// The cluster scales from one instance to three, expands its volumes online, and adds an instance with the larger
// volume. The size changes several times in quick succession, which must not let the garbage collector delete the pods.
// The StorageClass (E2E_STORAGE_CLASS, or the default one) must enforce sizes and allow expansion.
func TestScaleAndStorageGrow(t *testing.T) {
	c := manifest(t, namespace(t), "one_instance")
	if env.StorageClass != "" {
		c.Spec.Storage.StorageClassName = &env.StorageClass
	}
	must(t, env.Create(t.Context(), c))
	now := ready(t, c, 3*time.Minute)
	a := application(t, c)
	a.write(t, "CREATE TABLE t (id INT PRIMARY KEY, v VARCHAR(20)); INSERT INTO t VALUES (1, 'hello')")

	three := now.DeepCopy()
	three.Spec.Replicas = new(int32(3))
	must(t, env.Patch(t.Context(), three, client.MergeFrom(now)))
	now = ready(t, c, 5*time.Minute)
	a.seesHello(t, "SELECT v FROM t WHERE id = 1")
	equalSets(t, now)

	before, err := restarts(t.Context(), now)
	must(t, err)
	for _, size := range fileSystems(t, now) {
		if size > 1<<30 {
			t.Fatalf("a volume of 1Gi has a file system of %d bytes: name a StorageClass that enforces sizes in E2E_STORAGE_CLASS", size)
		}
	}
	grown := now.DeepCopy()
	for _, size := range []string{"1200Mi", "1400Mi", "1600Mi", "1800Mi", "2Gi"} {
		before := grown.DeepCopy()
		grown.Spec.Storage.Size = *resourceQuantity(t, size)
		must(t, env.Patch(t.Context(), grown, client.MergeFrom(before)))
	}
	mustHaveGrown(t, now)
	after, err := restarts(t.Context(), now)
	must(t, err)
	if before != after {
		t.Errorf("growth restarted\n%s\nto\n%s", before, after)
	}
	four := grown.DeepCopy()
	four.Spec.Replicas = new(int32(4))
	must(t, env.Patch(t.Context(), four, client.MergeFrom(grown)))
	mustHaveGrown(t, ready(t, c, 5*time.Minute))
}

func mustHaveGrown(t *testing.T, c *mysqlv1.MySQLCluster) {
	t.Helper()
	eventually(t, 3*time.Minute, func() error {
		for instance, size := range fileSystems(t, c) {
			if size <= 3<<29 { // The file system uses part of the 2Gi for metadata.
				return fmt.Errorf("the file system of %s has %d bytes", instance, size)
			}
		}
		return nil
	})
}

// fileSystems returns the size in bytes of each instance's data volume, as its pod sees it.
func fileSystems(t *testing.T, c *mysqlv1.MySQLCluster) map[string]int64 {
	t.Helper()
	sizes := map[string]int64{}
	for i := range int(*c.Spec.Replicas) {
		name := naming.Instance(c.Name, i)
		out, err := execute(t.Context(), c.Namespace, name, naming.ContainerMySQL, "stat", "-f", "-c", "%b %S", naming.PathData)
		must(t, err)
		var blocks, size int64
		_, err = fmt.Sscan(out, &blocks, &size)
		must(t, err)
		sizes[name] = blocks * size
	}
	return sizes
}

// In mode Manual, a changed setting is reported as pending and does not restart anything.
func TestPendingRestart(t *testing.T) {
	c := create(t, namespace(t), "one_instance")
	now := ready(t, c, 3*time.Minute)
	before, err := restarts(t.Context(), now)
	must(t, err)
	changed := now.DeepCopy()
	changed.Spec.UpdateStrategy.Mode = mysqlv1.UpdateManual
	changed.Spec.MySQL.Config = map[string]string{"max_connections": "77"}
	must(t, env.Patch(t.Context(), changed, client.MergeFrom(now)))
	now = becomes(t, c, time.Minute, state{mysqlv1.ConditionUpToDate, metav1.ConditionFalse, mysqlv1.ReasonRestartPending})
	must(t, framework.Is(now, mysqlv1.ConditionReady, metav1.ConditionTrue, ""))
	after, err := restarts(t.Context(), now)
	must(t, err)
	if before != after {
		t.Errorf("the change restarted\n%s\nto\n%s", before, after)
	}
	pod := naming.Instance(c.Name, 0)
	must(t, env.Delete(t.Context(), &corev1.Pod{Namespace: c.Namespace, Name: pod}))
	becomes(t, c, 2*time.Minute, state{mysqlv1.ConditionUpToDate, metav1.ConditionTrue, ""})
	now = ready(t, c, 2*time.Minute)
	if got := strings.TrimSpace(mustLocal(t, c.Namespace, now.Status.Primary, "SELECT @@max_connections")); got != "77" {
		t.Errorf("max_connections = %s", got)
	}
}
