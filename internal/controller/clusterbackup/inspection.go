// SPDX-License-Identifier: Apache-2.0

package clusterbackup

import (
	"context"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/backuppod"
	"github.com/keelson-dev/mysql-operator/internal/task/taskpod"
)

// inspectionInterval is how often a Job lists the storage path of a cluster that has no archiver. It must not exceed
// the time for which a finished Job is kept, because the Job is the only record of an inspection.
const inspectionInterval = time.Hour

// inspects reports whether the evidence comes from inspections.
func (s *state) inspects() bool {
	_, blocked := s.blocked()
	return s.enabled && !s.archives() && !s.hibernates() && blocked == "" && len(s.completedFull()) > 0 &&
		s.now.Sub(s.cluster.CreationTimestamp.Time) >= inspectionInterval
}

func (s *state) inspectionName() string {
	slot := s.now.UTC().Truncate(inspectionInterval).String()
	hash := naming.ShortHash(string(s.cluster.UID), s.timeline(), string(s.settings.StoragePath), slot)
	return naming.WithSuffix(s.cluster.Name, "inspect-"+hash)
}

func (r *Reconciler) observeInspection(ctx context.Context, s *state) error {
	if !s.inspects() {
		return nil
	}
	job, key := &batchv1.Job{}, client.ObjectKey{Namespace: s.cluster.Namespace, Name: s.inspectionName()}
	if err := r.Client.Get(ctx, key, job); err != nil {
		s.inspectionDue = true
		return client.IgnoreNotFound(err)
	}
	observed, err := r.Poll(ctx, key, s.now)
	if inventory := observed.Status.Inventory; observed.Succeeded && inventory != nil {
		s.evidence = evidence{Inventory: *inventory, at: job.CreationTimestamp.Time}
	}
	s.inspectedVolume = observed.Status.Volume
	s.reportInspection(observed)
	return err
}

func (s *state) reportInspection(o taskpod.Observation) {
	if o.Finished && !o.Succeeded && o.Status.Error != "" {
		s.events = append(s.events, events.InspectionFailed(o.Status.Error))
	}
}

func (r *Reconciler) startInspection(ctx context.Context, s *state) error {
	if !s.inspectionDue {
		return nil
	}
	pod, err := backuppod.ForCluster(r.input(s), s.inspectionName(), task.KindInspect)
	if err != nil {
		return err
	}
	pod.Deadline = inspectionInterval
	if err := r.DeleteJobs(ctx, pod.Namespace, backuppod.OwnerSelector(s.cluster, task.KindInspect), pod.Name); err != nil {
		return err
	}
	observed, err := r.StartPod(ctx, pod)
	s.reportInspection(observed)
	return err
}
