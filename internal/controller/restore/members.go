// SPDX-License-Identifier: Apache-2.0

package restore

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task/backuppod"
	"github.com/keelson-dev/mysql-operator/internal/task/taskpod"
)

// observeObstacle lists the backups without the cache, which could lack one that was created with the restore.
func (r *Reconciler) observeObstacle(ctx context.Context, cluster *mysqlv1.MySQLCluster, f Facts) (Obstacle, error) {
	members, err := r.observeMembers(ctx, cluster)
	if err != nil {
		return Obstacle{}, err
	}
	var list mysqlv1.MySQLBackupList
	ready := f.verified() && cluster.Status.Restore.Step == mysqlv1.RestorePreparing
	if ready {
		if err := r.Tasks.Uncached.List(ctx, &list, client.InNamespace(cluster.Namespace)); err != nil {
			return Obstacle{}, fmt.Errorf("list MySQLBackups: %w", err)
		}
	}
	backups := spec.BackupsOf(&list, cluster.Name)
	obstacle := cmp.Or(CutoverObstacle(cluster, members, backups, f.Now), FailedBackupObstacle(backups, f.Requested))
	if ready && obstacle.Message == "" {
		obstacle = r.observeSource(ctx, cluster, members, f.Job)
	}
	if ready && obstacle.Message == "" {
		return r.observeArchiverNode(ctx, cluster)
	}
	return obstacle, nil
}

// observeArchiverNode keeps the primary open while its last binlogs could not be archived. The archiver may have made
// way for the restore's own Job.
func (r *Reconciler) observeArchiverNode(ctx context.Context, cluster *mysqlv1.MySQLCluster) (Obstacle, error) {
	pod, err := taskpod.NewestPod(ctx, r.Tasks.Uncached, cluster.Namespace, backuppod.ArchiverSelector(cluster.Name))
	if pod == nil || !slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool { return c.Reason == corev1.PodReasonUnschedulable }) {
		return Obstacle{}, err
	}
	return Obstacle{Message: "the archiver cannot be scheduled, so the restore could not be undone; make room for pod " + pod.Name}, nil
}

func (r *Reconciler) observeMembers(ctx context.Context, cluster *mysqlv1.MySQLCluster) ([]Member, error) {
	var members []Member
	for ordinal := range int(max(resources.Replicas(cluster), resources.Instances(cluster))) {
		name := naming.Instance(cluster.Name, ordinal)
		m := Member{
			Name: name, Surplus: ordinal >= int(resources.Replicas(cluster)),
			Fenced: cluster.Annotations[naming.AnnotationFence(name)] == string(cluster.UID),
		}
		if err := r.observeMember(ctx, cluster.Namespace, &m); err != nil {
			return nil, fmt.Errorf("observe instance %s: %w", name, err)
		}
		members = append(members, m)
	}
	return members, nil
}

func (r *Reconciler) observeMember(ctx context.Context, namespace string, m *Member) error {
	pod, pvc := &corev1.Pod{}, &corev1.PersistentVolumeClaim{}
	switch err := r.Tasks.Client.Get(ctx, client.ObjectKey{Namespace: namespace, Name: m.Name}, pod); {
	case apierrors.IsNotFound(err):
		m.CannotStart = "it has no pod"
		return nil
	case err != nil:
		return err
	}
	err := r.Tasks.Client.Get(ctx, client.ObjectKey{Namespace: namespace, Name: naming.PVC(m.Name)}, pvc)
	if client.IgnoreNotFound(err) != nil {
		return err
	}
	node, err := kube.NodeStateOf(ctx, r.Tasks.Client, pod.Spec.NodeName)
	m.CannotStart, m.CannotStop = whyNoStart(pod, node), whyNoStop(pod, pvc, node)
	return err
}

func whyNoStart(pod *corev1.Pod, node kube.NodeState) string {
	switch {
	case pod.DeletionTimestamp != nil:
		return "its pod is terminating"
	case pod.Status.Phase != corev1.PodRunning:
		return "its pod is " + string(pod.Status.Phase)
	case node.Leaving:
		return "its node " + pod.Spec.NodeName + " is cordoned"
	case node.OutOfService || !node.UnreadySince.IsZero():
		return "its node " + pod.Spec.NodeName + " is not ready"
	}
	return ""
}

func whyNoStop(pod *corev1.Pod, pvc *corev1.PersistentVolumeClaim, node kube.NodeState) string {
	switch {
	case node.Unreachable && !node.OutOfService:
		return fmt.Sprintf("pod %s could not be stopped, because its node %s is unreachable; repair the node, or shut it down "+
			"and taint it with %s", pod.Name, pod.Spec.NodeName, corev1.TaintNodeOutOfService)
	case pvc.DeletionTimestamp != nil:
		return fmt.Sprintf("the PVC of %s is terminating, so stopping its pod would delete data; restart that instance with "+
			"kubectl mysql restart", pod.Name)
	}
	return ""
}
