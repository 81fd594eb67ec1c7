// SPDX-License-Identifier: Apache-2.0

package taskpod

import (
	"context"
	"errors"
	"fmt"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/backuppod"
)

// This file is the lifecycle of every Job (ADR 0098).

// Attempt is one Job of a task.
type Attempt struct {
	Owner metav1.Object
	Kind  task.Kind
	Name  string
	// Stored means that the owner's status shows that the Job has been created. It is then never created again.
	Stored bool
	// Build describes the pod if the Job has to be created. It may return NotStarted. If it is nil, Run only observes.
	Build func() (backuppod.Pod, error)
	// Images lets a Job restart on the MySQL series of its target. With the zero value it fails instead.
	Images backuppod.Images
}

// AttemptOf names an attempt. run tells the runs of an owner apart, and defaults to its UID. Each of its values must be
// known again after a restart of the operator.
func AttemptOf(owner metav1.Object, kind task.Kind, number int32, run ...string) Attempt {
	if len(run) == 0 {
		run = []string{string(owner.GetUID())}
	}
	suffix := fmt.Sprintf(task.Kinds[kind].JobName, naming.ShortHash(run...), number)
	return Attempt{Owner: owner, Kind: kind, Name: naming.WithSuffix(owner.GetName(), suffix)}
}

func (a Attempt) key() client.ObjectKey {
	return client.ObjectKey{Namespace: a.Owner.GetNamespace(), Name: a.Name}
}

// Of returns the attempt with a pod that has been built.
func (a Attempt) Of(pod backuppod.Pod) Attempt {
	a.Build = func() (backuppod.Pod, error) { return pod, nil }
	return a
}

// Run observes the Job of an attempt, and creates it if it has never existed. The caller stores the attempt afterwards.
// If that write is lost, the next call finds the Job by its name, so no Job runs twice. Once the caller has stored the
// result too, it calls Release or DeleteJobs.
//
// What the user must correct, such as a missing Secret or a quota, is a failed observation and not an error. So is a
// pod that has not started within StartTimeout; its Job is deleted.
func (r Runner) Run(ctx context.Context, a Attempt, now time.Time) (Observation, error) {
	job := &batchv1.Job{}
	err := r.Client.Get(ctx, a.key(), job)
	if apierrors.IsNotFound(err) && (a.Stored || a.Build != nil) {
		err = r.Uncached.Get(ctx, a.key(), job)
	}
	switch {
	case err == nil:
		return r.poll(ctx, job, a.Images, now)
	case !apierrors.IsNotFound(err):
		return Observation{}, fmt.Errorf("get Job %s: %w", a.Name, err)
	case a.Stored:
		return Failed("Job %s was deleted before its result was recorded", a.Name), nil
	case a.Build == nil:
		return Observation{}, nil
	}
	o, err := r.start(ctx, a)
	if instead, ok := errors.AsType[notStartedError](err); ok {
		return instead.Observation, nil
	}
	return o, err
}

// NotStarted is the error with which Attempt.Build makes Run return an observation instead of creating the Job.
func NotStarted(instead Observation) error { return notStartedError{instead} }

type notStartedError struct{ Observation }

func (e notStartedError) Error() string {
	return "the Job has not started: " + e.Waiting + e.Status.Error
}

func (r Runner) start(ctx context.Context, a Attempt) (o Observation, _ error) {
	pod, err := a.Build()
	if err != nil {
		return o, err
	}
	pod.Name = a.Name
	if err := r.Prepare(ctx, &pod); err != nil {
		return o, err
	}
	job, invalid := backuppod.Job(pod)
	if invalid != nil {
		return refused(mysqlv1.ReasonInvalidSpec, invalid.Error()), nil
	}
	if err := r.storeLoaderPassword(ctx, pod); err != nil {
		return o, err
	}
	if missing, err := MissingSecrets(ctx, r.Uncached, pod.Namespace, backuppod.RequiredSecrets(pod)); err != nil || missing != "" {
		return refused(mysqlv1.ReasonSecretMissing, missing), err
	}
	// The pod of an earlier attempt still holds its work volume.
	if err := r.DeleteJobs(ctx, a.Owner, a.Name, a.Kind); err != nil {
		return o, err
	}
	if _, err := r.StoreCredentials(ctx, pod); err != nil {
		return started(job, err)
	}
	return r.create(ctx, job)
}

func refused(reason mysqlv1.Reason, cause string) Observation {
	o := Failed("%s", cause)
	o.Refused = reason
	return o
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

func (r Runner) poll(ctx context.Context, job *batchv1.Job, images backuppod.Images, now time.Time) (Observation, error) {
	o, err := r.observeCurrent(ctx, job)
	switch {
	case err != nil:
	case o.Status.NeedsVersion != "":
		o, err = r.followVersion(ctx, job, o, images)
	case o.Status.NeedsSnapshot != nil || backuppod.Snapshots(job.Spec.Template.ObjectMeta).Mounted != "":
		o, err = r.followSnapshot(ctx, job, o, now)
	case !o.Finished:
		o, err = r.limitStart(ctx, job, o, now)
	}
	o.Created, o.Completed, o.Kept = job.CreationTimestamp.Time, job.Status.CompletionTime, isKept(job)
	return o, err
}

// limitStart deletes a Job whose pod has not started within StartTimeout, and then returns a failure.
func (r Runner) limitStart(ctx context.Context, job *batchv1.Job, o Observation, now time.Time) (_ Observation, err error) {
	if o = o.WithStartTimeout(job, now); o.Finished {
		err = DeleteJob(ctx, r.Client, job)
	}
	return o.WithoutStartupNoise(now), err
}

// Release lets the Job of an attempt expire, whose result the caller has stored. Unlike DeleteJobs, it leaves the log
// for a while.
func (r Runner) Release(ctx context.Context, a Attempt) error {
	job := &batchv1.Job{}
	err := r.Client.Get(ctx, a.key(), job)
	if err == nil && isKept(job) {
		released := job.DeepCopy()
		released.Spec.TTLSecondsAfterFinished = new(backuppod.ReleasedTTL(job))
		err = r.Client.Patch(ctx, released, client.MergeFrom(job), client.FieldOwner(naming.OwnerBackup))
	}
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("release Job %s: %w", a.Name, err)
	}
	return nil
}

func isKept(job *batchv1.Job) bool {
	return ptr.Deref(job.Spec.TTLSecondsAfterFinished, 0) == backuppod.KeptTTL
}

// RetryTime returns when the attempt after a failed one is due, or nil if there is none. failures includes that one.
func RetryTime(kind task.Kind, failed task.Status, failures, retries int32, now time.Time) *metav1.Time {
	if failed.Permanent || failures > retries {
		return nil
	}
	return new(metav1.NewTime(now.Add(kind.RetryDelay(failures)).Round(time.Second)))
}
