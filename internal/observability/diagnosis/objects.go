// SPDX-License-Identifier: Apache-2.0

package diagnosis

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/keelson-dev/mysql-operator/internal/support/redact"
)

const maxEvents = 20

func summarizeContainers(pod *corev1.Pod) []Container {
	if pod == nil {
		return nil
	}
	var out []Container
	statuses := containers(pod)
	for _, spec := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
		c := Container{Name: spec.Name, Image: spec.Image, Requests: spec.Resources.Requests, Limits: spec.Resources.Limits}
		if at := slices.IndexFunc(statuses, func(s corev1.ContainerStatus) bool { return s.Name == spec.Name }); at >= 0 {
			s := statuses[at]
			c.Restarts, c.State, c.Previous = s.RestartCount, describeState(s.State), describeState(s.LastTerminationState)
		}
		out = append(out, c)
	}
	return out
}

// describeState omits the termination message, which may be any part of a container's log.
func describeState(s corev1.ContainerState) string {
	switch {
	case s.Running != nil:
		return "running since " + s.Running.StartedAt.UTC().Format(time.RFC3339)
	case s.Waiting != nil:
		return strings.TrimSpace(fmt.Sprintf("waiting (%s) %s", s.Waiting.Reason, redact.Text(s.Waiting.Message)))
	case s.Terminated != nil:
		return fmt.Sprintf("exited with code %d (%s) at %s", s.Terminated.ExitCode, s.Terminated.Reason,
			s.Terminated.FinishedAt.UTC().Format(time.RFC3339))
	}
	return ""
}

// summarizeEvents returns the latest events, oldest first.
func summarizeEvents(events []corev1.Event) []Event {
	var out []Event
	for _, e := range events {
		last, count := cmp.Or(e.LastTimestamp.Time, e.EventTime.Time, e.CreationTimestamp.Time), e.Count
		if e.Series != nil {
			last, count = e.Series.LastObservedTime.Time, e.Series.Count
		}
		out = append(out, Event{Last: last.UTC(), Count: count, Type: e.Type, Reason: e.Reason, Message: eventMessage(e)})
	}
	slices.SortStableFunc(out, func(a, b Event) int { return a.Last.Compare(b.Last) })
	return out[max(0, len(out)-maxEvents):]
}

// eventMessage keeps the quotes in messages that quote only the names of objects. The message of a probe or a hook ends
// with the output of a command.
func eventMessage(e corev1.Event) string {
	switch e.Reason {
	case "Pulling", "Pulled", "FailedMount", "FailedAttachVolume", "FailedScheduling":
		return strings.ToValidUTF8(e.Message[:min(len(e.Message), redact.MaxLength)], "")
	case "Unhealthy", "ProbeWarning", "FailedPostStartHook", "FailedPreStopHook":
		message, _, _ := strings.Cut(e.Message, ":")
		return redact.Text(message)
	}
	return redact.Text(e.Message)
}

func summarizePVC(pvc *corev1.PersistentVolumeClaim) *PVC {
	if pvc == nil {
		return nil
	}
	out := &PVC{
		Name: pvc.Name, Phase: string(pvc.Status.Phase), StorageClass: ptr.Deref(pvc.Spec.StorageClassName, ""),
		Requested: pvc.Spec.Resources.Requests.Storage().String(), Capacity: pvc.Status.Capacity.Storage().String(),
		Deleting: pvc.DeletionTimestamp != nil,
	}
	for _, c := range pvc.Status.Conditions {
		out.Conditions = append(out.Conditions, fmt.Sprintf("%s=%s", c.Type, c.Status))
	}
	return out
}

func summarizeNode(node *corev1.Node) *Node {
	if node == nil {
		return nil
	}
	out := &Node{Name: node.Name, Unschedulable: node.Spec.Unschedulable, Allocatable: node.Status.Allocatable}
	for _, c := range node.Status.Conditions {
		out.Conditions = append(out.Conditions, fmt.Sprintf("%s=%s (%s)", c.Type, c.Status, c.Reason))
	}
	return out
}
