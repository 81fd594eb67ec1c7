// SPDX-License-Identifier: Apache-2.0

package clusterbackup

import (
	"context"
	"slices"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task/backuppod"
	"github.com/keelson-dev/mysql-operator/internal/task/taskpod"
)

// A Job must run on the node where the archiver has mounted the backup PVC. If it does not fit there, the archiver
// stops until the Job has another node, and then follows it. The instances keep their binlogs meanwhile.
const (
	// yieldAfter lets a pod that is terminating make room first.
	yieldAfter = 30 * time.Second
	// yieldUntil leaves an autoscaler time to add a node.
	yieldUntil = 5 * time.Minute
)

// jobWithoutRoom returns the name of a Job that the archiver must release its PVC for, or "".
func (r *Reconciler) jobWithoutRoom(ctx context.Context, s *state) (string, error) {
	location, invalid := spec.ParseLocation(string(s.settings.StoragePath))
	if invalid != nil || location.Scheme != spec.SchemeLocal {
		return "", nil //nolint:nilerr // The conditions report an invalid path.
	}
	jobs, err := r.Jobs(ctx, s.cluster.Namespace, backuppod.Selector(s.cluster.Name))
	for i := range jobs {
		if job := &jobs[i]; mayWaitForPVC(job, location.Host, s.now) {
			pod, err := taskpod.NewestPod(ctx, r.Uncached, job.Namespace, map[string]string{batchv1.ControllerUidLabel: string(job.UID)})
			if err != nil || pod != nil && slices.ContainsFunc(pod.Status.Conditions, mayFitElsewhere) {
				return job.Name, err
			}
		}
	}
	return "", err
}

func mayWaitForPVC(job *batchv1.Job, pvc string, now time.Time) bool {
	age := now.Sub(job.CreationTimestamp.Time)
	return age >= yieldAfter && age < yieldUntil && job.Spec.Template.Labels[naming.LabelUsesPVC(pvc)] != "" &&
		ptr.Deref(job.Status.Ready, 0) == 0 && !taskpod.JobEnded(job)
}

// mayFitElsewhere reads the scheduler's message, which has each node's first obstacle. The scheduler checks resources,
// then volumes, then pod affinity. If the volume excludes all nodes that have room, releasing it does not help.
func mayFitElsewhere(c corev1.PodCondition) bool {
	says := func(text string) bool { return strings.Contains(c.Message, text) }
	full := says("Insufficient ") || says("Too many pods")
	pinned := (says("volume node affinity") || says("PersistentVolume's node affinity")) && !says("pod affinity")
	return c.Type == corev1.PodScheduled && c.Status == corev1.ConditionFalse && full && !pinned
}
