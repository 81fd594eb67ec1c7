// SPDX-License-Identifier: Apache-2.0

package resize

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

type requirements = corev1.ResourceRequirements

// list returns the amounts of pairs of a resource and a quantity.
func list(pairs ...string) corev1.ResourceList {
	out := corev1.ResourceList{}
	for i := 0; i < len(pairs); i += 2 {
		out[corev1.ResourceName(pairs[i])] = resource.MustParse(pairs[i+1])
	}
	return out
}

func limits(pairs ...string) requirements { return requirements{Limits: list(pairs...)} }

// podWith returns a pod that asks for one spec.resources and has another.
func podWith(asked, given requirements, conditions ...corev1.PodCondition) *corev1.Pod {
	empty := &corev1.Pod{}
	return &corev1.Pod{
		Generation: 2,
		Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: naming.ContainerMySQL, Resources: Target(empty, asked)}}},
		Status: corev1.PodStatus{
			Conditions:        conditions,
			ContainerStatuses: []corev1.ContainerStatus{{Name: naming.ContainerMySQL, Resources: new(Target(empty, given))}},
		},
	}
}

func TestPossible(t *testing.T) {
	burstable := requirements{Limits: list("cpu", "2", "memory", "1Gi"), Requests: list("cpu", "1")}
	for name, c := range map[string]struct {
		from, to requirements
		want     bool
	}{
		"more memory":      {limits("memory", "1Gi"), limits("memory", "2G"), true},
		"less CPU":         {limits("cpu", "2", "memory", "1Gi"), limits("cpu", "500m", "memory", "1Gi"), true},
		"a removed limit":  {limits("cpu", "2", "memory", "1Gi"), limits("memory", "1Gi"), false},
		"an added limit":   {requirements{}, limits("memory", "1Gi"), false},
		"another resource": {limits("ephemeral-storage", "1Gi"), limits("ephemeral-storage", "2Gi"), false},
		"another QoS":      {burstable, requirements{Limits: burstable.Limits, Requests: list("cpu", "2")}, false},
	} {
		if got := Possible(podWith(c.from, c.from), c.from, c.to); got != c.want {
			t.Errorf("%s: Possible = %v, want %v", name, got, c.want)
		}
	}
	small := limits("memory", "1Gi")
	old := podWith(small, small)
	old.Status.ContainerStatuses[0].Resources = nil
	if Possible(old, small, limits("memory", "2Gi")) {
		t.Error("Possible on a Kubernetes release without in-place resize")
	}
}

func TestNext(t *testing.T) {
	now := time.Unix(1e9, 0)
	small, large := limits("memory", "1Gi"), limits("memory", "2Gi")
	pending := func(reason string, age time.Duration, generation int64) corev1.PodCondition {
		return corev1.PodCondition{
			Type: corev1.PodResizePending, Reason: reason, LastTransitionTime: metav1.NewTime(now.Add(-age)), ObservedGeneration: generation,
		}
	}
	for name, c := range map[string]struct {
		pod         *corev1.Pod
		to          requirements
		action      Action
		serverFirst bool
	}{
		"the container grows first":       {podWith(small, small), large, ActionPatch, false},
		"mysqld shrinks first":            {podWith(large, large), small, ActionPatch, true},
		"not seen by the kubelet":         {podWith(large, small), large, ActionWait, false},
		"done":                            {podWith(large, large), large, ActionNone, false},
		"infeasible":                      {podWith(large, small, pending(corev1.PodReasonInfeasible, 0, 2)), large, ActionRestart, false},
		"an earlier resize is infeasible": {podWith(large, small, pending(corev1.PodReasonInfeasible, 0, 1)), large, ActionWait, false},
		"deferred":                        {podWith(large, small, pending(corev1.PodReasonDeferred, time.Second, 2)), large, ActionWait, false},
		"deferred for too long":           {podWith(large, small, pending(corev1.PodReasonDeferred, 2*Timeout, 2)), large, ActionRestart, false},
	} {
		if got := Next(c.pod, Target(c.pod, c.to), now); got.Action != c.action || got.ServerFirst != c.serverFirst {
			t.Errorf("%s: Next = %+v, want action %d and ServerFirst %v", name, got, c.action, c.serverFirst)
		}
	}
}

func TestTargetKeepsDefaultsOfLimitRange(t *testing.T) {
	defaulted := limits("cpu", "1", "memory", "4Gi")
	target := Target(podWith(defaulted, defaulted), requirements{Requests: list("memory", "2Gi")})
	if Memory(target) != 4<<30 || target.Requests.Memory().String() != "2Gi" || target.Limits.Cpu().String() != "1" {
		t.Errorf("Target = %v", target)
	}
}

func TestUpdateKeepsTheAutopilotsAmountOfAnUneditedResource(t *testing.T) {
	spec, applied := limits("cpu", "1", "memory", "1Gi"), limits("cpu", "3", "memory", "3Gi")
	pod := podWith(applied, applied)
	expect := func(to, want requirements, wantMemory int64) {
		t.Helper()
		if got, memory := UpdateTarget(pod, to, spec); !sameAmounts(got, Target(pod, want)) || memory != wantMemory {
			t.Errorf("UpdateTarget(%v) = %v, %d", to, got, memory)
		}
	}
	expect(limits("cpu", "2", "memory", "1Gi"), limits("cpu", "2", "memory", "1Gi"), 1<<30)
	pod.Annotations = map[string]string{naming.AnnotationAutopilot: "resized/1"}
	expect(limits("cpu", "2", "memory", "1Gi"), limits("cpu", "2", "memory", "3Gi"), 0)
	expect(limits("cpu", "1", "memory", "2Gi"), limits("cpu", "3", "memory", "2Gi"), 2<<30)
}
