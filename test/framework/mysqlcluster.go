// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"
	"uuid"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// Read returns the current state of the cluster.
func (k *Kubernetes) Read(ctx context.Context, c *mysqlv1.MySQLCluster) (*mysqlv1.MySQLCluster, error) {
	now := &mysqlv1.MySQLCluster{}
	return now, k.Get(ctx, client.ObjectKeyFromObject(c), now)
}

// Is returns an error unless the condition has that status (and reason, when one is given).
func Is(c *mysqlv1.MySQLCluster, condition mysqlv1.ConditionType, status metav1.ConditionStatus, reason mysqlv1.Reason) error {
	got := meta.FindStatusCondition(c.Status.Conditions, string(condition))
	if got == nil {
		return fmt.Errorf("condition %s is not set", condition)
	}
	if got.Status != status || reason != "" && got.Reason != string(reason) {
		return fmt.Errorf("condition %s is %s, %s: %s", condition, got.Status, got.Reason, got.Message)
	}
	return nil
}

// Healthy returns an error unless the cluster is Ready with all of its instances in sync.
func Healthy(c *mysqlv1.MySQLCluster) error {
	if err := Is(c, mysqlv1.ConditionReady, metav1.ConditionTrue, mysqlv1.ReasonAllInstancesReady); err != nil {
		return err
	}
	if want := int(*c.Spec.Replicas); c.Status.HA == nil || len(c.Status.HA.InSync) != want {
		return fmt.Errorf("not all of %d instances are in sync: %+v", want, c.Status.HA)
	}
	return nil
}

// Replaced returns an error unless a different instance is now the open primary.
func Replaced(before, now *mysqlv1.MySQLCluster) error {
	if now.Status.HA.Primary == before.Status.HA.Primary || !now.Status.HA.Opened {
		return fmt.Errorf("%s is still the primary: %+v", before.Status.HA.Primary, now.Status.HA)
	}
	return nil
}

// Changed returns an error unless the operator has stored a new revision of status.ha, for example with a smaller
// in-sync set or another primary.
func Changed(before, now *mysqlv1.MySQLCluster) error {
	if now.Status.HA.Revision == before.Status.HA.Revision {
		return errors.New("nothing has changed in status.ha")
	}
	return nil
}

// Promote requests a switchover, as `kubectl mysql promote` does. It retries rejected requests, because an instance
// that has just rejoined may still be lagging.
func (k *Kubernetes) Promote(ctx context.Context, c *mysqlv1.MySQLCluster, instance string) error {
	return Poll(ctx, time.Minute, func() error { return k.PromoteOnce(ctx, c, instance) })
}

// PromoteOnce is Promote without repeating a request that is refused.
func (k *Kubernetes) PromoteOnce(ctx context.Context, c *mysqlv1.MySQLCluster, instance string) error {
	id := uuid.NewV4().String()
	value, err := json.Marshal(mysqlv1.PromoteRequest{ID: id, Object: string(c.UID), Instance: instance})
	if err != nil {
		return fmt.Errorf("write request: %w", err)
	}
	patch := fmt.Sprintf(`{"metadata":{"annotations":{%q:%q}}}`, naming.AnnotationPromote, value)
	if err := k.Patch(ctx, c.DeepCopy(), client.RawPatch("application/merge-patch+json", []byte(patch))); err != nil {
		return fmt.Errorf("request promotion of %s: %w", instance, err)
	}
	var now *mysqlv1.MySQLCluster
	err = Poll(ctx, time.Minute, func() (err error) {
		if now, err = k.Read(ctx, c); err == nil && now.Status.HA.Answered != id {
			err = errors.New("the request was not answered")
		}
		return err
	})
	if err != nil {
		return err
	}
	if last := now.Status.Decisions[len(now.Status.Decisions)-1]; last.Reason == string(planner.ReasonRequestRefused) {
		return fmt.Errorf("%s: %s", last.Reason, strings.Join(last.Because, "; "))
	}
	return nil
}

// SQL runs statements on one instance through its socket, as the manager's own account.
func (k *Kubernetes) SQL(ctx context.Context, namespace, instance, statements string) (string, error) {
	script := fmt.Sprintf(`MYSQL_PWD=$(cat %s/%s) exec mysql --no-defaults -u%s -S %s/%s -N -B -e "$0"`,
		naming.PathInternal, naming.KeyManagerPassword, naming.AccountManager, naming.PathRun, naming.FileSocket)
	return k.Execute(ctx, Container{namespace, instance, naming.ContainerMySQL}, nil, "sh", "-c", script, statements)
}

// Fill writes the given number of megabytes to a cluster, in rows of one megabyte.
func (k *Kubernetes) Fill(ctx context.Context, c *mysqlv1.MySQLCluster, megabytes int) error {
	const rows = 16 // per transaction
	now, err := k.Read(ctx, c)
	if err != nil {
		return err
	}
	_, err = k.SQL(ctx, c.Namespace, now.Status.HA.Primary, "CREATE DATABASE filler; CREATE TABLE filler.t (id INT AUTO_INCREMENT PRIMARY KEY, b LONGBLOB);"+
		strings.Repeat(fmt.Sprintf("INSERT INTO filler.t (b) WITH RECURSIVE s (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM s WHERE n < %d) "+
			"SELECT REPEAT(RANDOM_BYTES(1024), 1024) FROM s;", rows), megabytes/rows))
	return err
}

// Incarnation returns an instance's incarnation in the in-sync set, or "" if it is not a member.
func Incarnation(c *mysqlv1.MySQLCluster, instance string) string {
	for _, m := range c.Status.HA.InSync {
		if m.Name == instance {
			return m.Incarnation
		}
	}
	return ""
}

// Wipe deletes the pods and PVCs of instances, and waits until the PVCs are gone.
func (k *Kubernetes) Wipe(ctx context.Context, namespace string, instances ...string) error {
	return k.wipe(ctx, namespace, instances)
}

// Destroy is like Wipe, but first kills all of the instances at the same time.
func (k *Kubernetes) Destroy(ctx context.Context, namespace string, instances ...string) error {
	if err := k.KillInstances(ctx, namespace, instances...); err != nil {
		return err
	}
	return k.wipe(ctx, namespace, instances, client.GracePeriodSeconds(0))
}

// wipe deletes the PVCs first, so that a recreated pod never gets the old volume.
func (k *Kubernetes) wipe(ctx context.Context, namespace string, instances []string, how ...client.DeleteOption) error {
	claims := make([]*corev1.PersistentVolumeClaim, 0, len(instances))
	for _, instance := range instances {
		pvc := &corev1.PersistentVolumeClaim{Namespace: namespace, Name: naming.PVC(instance)}
		if err := k.Get(ctx, client.ObjectKeyFromObject(pvc), pvc); err != nil {
			return err
		}
		if err := k.Delete(ctx, pvc); err != nil {
			return err
		}
		claims = append(claims, pvc)
	}
	for _, instance := range instances {
		pod := &corev1.Pod{Namespace: namespace, Name: instance}
		if err := k.Delete(ctx, pod, how...); client.IgnoreNotFound(err) != nil {
			return err
		}
	}
	return Poll(ctx, 2*time.Minute, func() error {
		for _, old := range claims {
			now := &corev1.PersistentVolumeClaim{}
			err := k.Get(ctx, client.ObjectKeyFromObject(old), now)
			if err == nil && now.UID == old.UID || client.IgnoreNotFound(err) != nil {
				return errors.Join(fmt.Errorf("the old PVC %s is still there", old.Name), err)
			}
		}
		return nil
	})
}
