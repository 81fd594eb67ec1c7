// SPDX-License-Identifier: Apache-2.0

package taskpod

import (
	"context"
	"errors"
	"fmt"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task/backuppod"
)

// +kubebuilder:rbac:groups=batch,resources=jobs,verbs=create;delete;get;list;watch

// PollInterval is how often a running task is observed. Backup pods are not watched.
const PollInterval = 2 * time.Second

// Runner starts and observes Jobs.
type Runner struct {
	// Client reads from the cache.
	Client *kube.Client
	// Uncached reads what the cache does not hold: backup pods, events and the user's Secrets.
	Uncached client.Reader
	Fetcher  Fetcher
}

// Start creates the Job of a pod unless it exists. If the API server refuses the Job or its Secret, for example for a
// quota or in a terminating namespace, the result is a failed observation and not an error.
func (r Runner) Start(ctx context.Context, pod backuppod.Pod, job *batchv1.Job) (Observation, error) {
	if _, err := r.StoreCredentials(ctx, pod); err != nil {
		return started(job, err)
	}
	return r.create(ctx, job)
}

func (r Runner) create(ctx context.Context, job *batchv1.Job) (Observation, error) {
	return started(job, client.IgnoreAlreadyExists(r.Client.Create(ctx, job, client.FieldOwner(naming.OwnerBackup))))
}

func started(job *batchv1.Job, err error) (Observation, error) {
	switch {
	case apierrors.IsForbidden(err) || apierrors.IsInvalid(err) || apierrors.IsBadRequest(err):
		return Failed("cannot create Job %s: %v", job.Name, err), nil
	case err != nil:
		return Observation{}, fmt.Errorf("create Job %s: %w", job.Name, err)
	}
	return Observation{Waiting: "the pod has not been created"}, nil
}

// StartPod builds a Job and starts it. Invalid settings and missing Secrets result in a failed observation.
func (r Runner) StartPod(ctx context.Context, pod backuppod.Pod) (Observation, error) {
	if err := r.Prepare(ctx, &pod); err != nil {
		return Observation{}, err
	}
	job, invalid := backuppod.Job(pod)
	if invalid != nil {
		return Failed("%v", invalid), nil
	}
	missing, err := MissingSecrets(ctx, r.Uncached, pod.Namespace, backuppod.RequiredSecrets(pod))
	if err != nil || missing != "" {
		return Failed("%s", missing), err
	}
	return r.Start(ctx, pod, job)
}

// Prepare completes a pod with what depends on other objects: the size of its work volume, the VolumeSnapshots, and
// whether its namespace assigns it a UID.
func (r Runner) Prepare(ctx context.Context, pod *backuppod.Pod) (err error) {
	if pod.Platform.AssignsUsers {
		if pod.Platform.AssignsUsers, err = r.Client.NamespaceAssignsUsers(ctx, pod.Namespace); err != nil {
			return err
		}
	}
	return errors.Join(r.sizeWorkVolume(ctx, pod), r.listSnapshots(ctx, pod))
}

// PrepareAgent is Prepare for the pod of a Deployment. It also writes the Secret that the pod needs.
func (r Runner) PrepareAgent(ctx context.Context, pod *backuppod.Pod) (err error) {
	if err = r.Prepare(ctx, pod); err == nil {
		pod.CredentialsVersion, err = r.StoreCredentials(ctx, *pod)
	}
	return err
}

// sizeWorkVolume sets the InstanceSize of a pod from the PVCs of its cluster.
func (r Runner) sizeWorkVolume(ctx context.Context, pod *backuppod.Pod) error {
	if pod.Cluster == nil {
		return nil
	}
	var list corev1.PersistentVolumeClaimList
	instances := client.MatchingLabels{naming.LabelCluster: pod.Cluster.Name}
	if err := r.Client.List(ctx, &list, client.InNamespace(pod.Namespace), instances); err != nil {
		return fmt.Errorf("list instance PVCs: %w", err)
	}
	for _, pvc := range list.Items {
		if size := pvc.Spec.Resources.Requests.Storage(); size.Cmp(pod.InstanceSize) > 0 {
			pod.InstanceSize = *size
		}
	}
	return nil
}

// Poll observes a Job that was started. A Job that no longer exists has failed. A Job whose pod has not started within
// StartTimeout has failed too, and is deleted.
func (r Runner) Poll(ctx context.Context, key client.ObjectKey, now time.Time) (Observation, error) {
	job := &batchv1.Job{}
	switch err := r.Client.Find(ctx, key, job); {
	case apierrors.IsNotFound(err):
		return Failed("Job %s was deleted before its result was recorded", key.Name), nil
	case err != nil:
		return Observation{}, fmt.Errorf("get Job %s: %w", key.Name, err)
	}
	o, err := r.observeCurrent(ctx, job)
	switch {
	case err != nil:
		return o, err
	case o.Status.NeedsSnapshot != nil || backuppod.Snapshots(job.Spec.Template.ObjectMeta).Mounted != "":
		return r.followSnapshot(ctx, job, o, now)
	case o.Finished:
		return o, nil
	}
	if o = o.WithStartTimeout(job, now); o.Finished {
		err = DeleteJob(ctx, r.Client, job)
	}
	return o.WithoutStartupNoise(now), err
}

// Jobs returns the Jobs with the given labels from the cache.
func (r Runner) Jobs(ctx context.Context, namespace string, labels map[string]string) ([]batchv1.Job, error) {
	var list batchv1.JobList
	if err := r.Client.List(ctx, &list, client.InNamespace(namespace), client.MatchingLabels(labels)); err != nil {
		return nil, fmt.Errorf("list Jobs: %w", err)
	}
	return list.Items, nil
}

// DeleteJobs deletes the Jobs with the given labels, except for the one named keep.
func (r Runner) DeleteJobs(ctx context.Context, namespace string, labels map[string]string, keep string) error {
	jobs, err := r.Jobs(ctx, namespace, labels)
	for i := range jobs {
		if job := &jobs[i]; job.Name != keep && job.DeletionTimestamp == nil {
			err = errors.Join(err, DeleteJob(ctx, r.Client, job))
		}
	}
	return err
}

// DeleteJob deletes a Job and its pod. Without an explicit propagation policy, the API server would leave the pod
// running.
func DeleteJob(ctx context.Context, c client.Writer, job *batchv1.Job) error {
	// Unlike kube.DeleteExact, this has no precondition on the resource version: the status of a Job keeps changing.
	err := c.Delete(ctx, job, client.PropagationPolicy(metav1.DeletePropagationBackground), client.Preconditions{UID: &job.UID})
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("delete Job %s: %w", job.Name, err)
	}
	return nil
}

// Stop deletes a Job that still runs, and reports whether its pod can no longer write. A pod on a lost node counts as
// stopped after its grace period.
func (r Runner) Stop(ctx context.Context, namespace string, labels map[string]string, now time.Time) (stopped bool, err error) {
	pod, err := NewestPod(ctx, r.Uncached, namespace, labels)
	if err != nil || pod != nil && (pod.Status.Phase == corev1.PodFailed || pod.Status.Phase == corev1.PodSucceeded) {
		return err == nil, err
	}
	stopped = pod == nil || pod.DeletionTimestamp != nil && now.After(pod.DeletionTimestamp.Time)
	return stopped, r.DeleteJobs(ctx, namespace, labels, "")
}
