// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrlclient "sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/resize"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/revision"
	"github.com/keelson-dev/mysql-operator/internal/controller/instanceop"
	"github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// resizing is one pod in a real API server, with an instance that answers as the test says.
type resizing struct {
	Instances

	e        *env
	pod      *corev1.Pod
	deadline time.Time
	answer   wire.SettingsState
	// sizedFor is the memory in the instance's last request.
	sizedFor int64
}

func (z *resizing) ApplySettings(_ context.Context, _ client.Key, request *wire.SettingsRequest) (*wire.SettingsReply, error) {
	z.sizedFor = request.GetMemoryBytes()
	return &wire.SettingsReply{State: z.answer}, nil
}

func guaranteed(memory string) corev1.ResourceRequirements {
	return corev1.ResourceRequirements{Limits: corev1.ResourceList{
		corev1.ResourceCPU: resource.MustParse("1"), corev1.ResourceMemory: resource.MustParse(memory),
	}}
}

// newResizing creates a pod with 2Gi of memory.
func newResizing(t *testing.T) *resizing {
	t.Helper()
	e := newEnv(t, 1)
	container := func(name string) []corev1.Container {
		return []corev1.Container{{Name: name, Image: "mysql", Resources: guaranteed("2Gi")}}
	}
	z := &resizing{Instances: e.r.Instances, e: e, deadline: e.clock.Now().Add(time.Hour), pod: &corev1.Pod{
		Namespace: e.key.Namespace, Name: "c-0",
		Spec: corev1.PodSpec{InitContainers: container(naming.ContainerInstall), Containers: container(naming.ContainerMySQL)},
	}}
	e.r.Instances = z
	e.create(z.pod)
	z.actAsKubelet()
	return z
}

func (z *resizing) actAsKubelet() {
	z.pod.Status.ContainerStatuses = []corev1.ContainerStatus{{
		Name: naming.ContainerMySQL, Resources: new(resize.Requested(z.pod)), State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}},
	}}
	z.e.must(z.e.api.Status().Update(z.e.t.Context(), z.pod))
}

// step calls ApplyOnline once, and checks its result and the GiB that the pod and mysqld are then sized for.
func (z *resizing) step(to corev1.ResourceRequirements, want rollout.OnlineState, pod, mysqld int64) {
	e := z.e
	e.t.Helper()
	cluster := e.cluster(1)
	cluster.Spec.Resources = guaranteed("2Gi")
	from := revision.Of(cluster)
	cluster.Spec.Resources = to
	cluster.Status.Rollout = &mysqlv1.RolloutStatus{Deadline: metav1.NewTime(z.deadline)}
	s := &scope{
		cluster: cluster, now: e.clock.Now(), pods: map[string]*corev1.Pod{"c-0": z.pod},
		observations: map[string]Observation{"c-0": {Snapshot: &wire.Snapshot{}, Received: e.clock.Now()}},
	}
	got, err := e.r.actor(s).ApplyOnline(e.t.Context(), "c-0", from, revision.Of(cluster))
	e.must(err)
	e.must(e.api.Get(e.t.Context(), ctrlclient.ObjectKeyFromObject(z.pod), z.pod))
	if has := resize.Memory(resize.Requested(z.pod)); got.State != want || has != pod<<30 || z.sizedFor != mysqld<<30 {
		e.t.Fatalf("result %+v with a pod of %d GiB and mysqld for %d GiB, want state %d, %d and %d",
			got, has>>30, z.sizedFor>>30, want, pod, mysqld)
	}
}

func TestResizeGrowsTheContainerFirst(t *testing.T) {
	z := newResizing(t)
	z.answer = wire.SettingsState_SETTINGS_STATE_APPLIED
	z.step(guaranteed("4Gi"), rollout.OnlineInProgress, 4, 0)
	z.step(guaranteed("4Gi"), rollout.OnlineInProgress, 4, 0)
	z.actAsKubelet()
	z.step(guaranteed("4Gi"), rollout.OnlineDone, 4, 4)
}

func TestResizeShrinksTheBufferPoolFirst(t *testing.T) {
	z := newResizing(t)
	z.step(guaranteed("1Gi"), rollout.OnlineInProgress, 2, 1)
	z.answer = wire.SettingsState_SETTINGS_STATE_APPLIED
	z.step(guaranteed("1Gi"), rollout.OnlineInProgress, 1, 1)
	z.actAsKubelet()
	z.step(guaranteed("1Gi"), rollout.OnlineDone, 1, 1)
}

// The autopilot may have resized the pod after the rollout read it.
func TestResizeOfAChangedPodIsAConflict(t *testing.T) {
	z := newResizing(t)
	stale := z.pod.DeepCopy()
	z.step(guaranteed("4Gi"), rollout.OnlineInProgress, 4, 0)
	change := instanceop.Resize{Client: z.e.api, Owner: naming.OwnerCluster, Pod: stale, Target: guaranteed("3Gi")}
	if result, err := change.Take(t.Context(), resize.Step{Action: resize.ActionPatch}); !apierrors.IsConflict(err) {
		t.Errorf("got %+v and %v, want a conflict", result, err)
	}
}

func TestResizeThatKubernetesRefusesBecomesARestart(t *testing.T) {
	burstable := guaranteed("1Gi")
	burstable.Requests = corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("500m")}
	newResizing(t).step(burstable, rollout.OnlineNeedsRestart, 2, 0)
}

func TestResizeBecomesARestartBeforeTheDeadline(t *testing.T) {
	z := newResizing(t)
	z.step(guaranteed("4Gi"), rollout.OnlineInProgress, 4, 0)
	z.deadline = z.e.clock.Now().Add(instanceop.OnlineMargin / 2)
	z.step(guaranteed("4Gi"), rollout.OnlineNeedsRestart, 4, 0)
}

func TestDriftIsRecordedOnce(t *testing.T) {
	var d recordedDrift
	now := time.Unix(1e9, 0)
	if !d.isNew("a", now, now) || d.isNew("a", now, now.Add(time.Second)) || !d.isNew("b", now, now) {
		t.Error("want one event for each instance")
	}
	if d.isNew("c", now, now.Add(2*driftMaxAge)) {
		t.Error("an old change has an event")
	}
}
