// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// IncidentKind is something that load alone must never cause.
type IncidentKind string

// The kinds of incidents.
const (
	OOMKill      IncidentKind = "OOM kill"
	ProbeRestart IncidentKind = "probe restart"
	Failover     IncidentKind = "failover"
)

// Incident is an occurrence in a pod or a cluster. It has the same value each time that its source is read.
type Incident struct {
	Kind             IncidentKind
	Object, Evidence string
}

// Incidents returns the incidents that the pods, events and clusters of a namespace show. The evidence is deleted with
// a pod and displaced by later decisions, so call it often.
func (k *Kubernetes) Incidents(ctx context.Context, namespace string) ([]Incident, error) {
	pods, events, clusters, in := &corev1.PodList{}, &corev1.EventList{}, &mysqlv1.MySQLClusterList{}, client.InNamespace(namespace)
	err := errors.Join(k.List(ctx, pods, in), k.List(ctx, events, in, client.MatchingFields{"reason": "Killing"}), k.List(ctx, clusters, in))
	return slices.Concat(killedContainers(pods.Items), probeRestarts(events.Items), clusterIncidents(clusters.Items)), err
}

func killedContainers(pods []corev1.Pod) (found []Incident) {
	for _, pod := range pods {
		for _, c := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
			for _, end := range []*corev1.ContainerStateTerminated{c.State.Terminated, c.LastTerminationState.Terminated} {
				if end != nil && end.Reason == "OOMKilled" {
					found = append(found, Incident{OOMKill, pod.Name, fmt.Sprintf("container %s ended at %s", c.Name, end.FinishedAt)})
				}
			}
		}
	}
	return found
}

func probeRestarts(killings []corev1.Event) (found []Incident) {
	for _, e := range killings {
		if strings.Contains(e.Message, " probe") { // the kubelet has one reason for every stop of a container
			found = append(found, Incident{ProbeRestart, e.InvolvedObject.Name, e.Message})
		}
	}
	return found
}

// outOfMemoryReport omits the rest of an instance's message, which changes while the same kill is reported.
var outOfMemoryReport = regexp.MustCompile(`ran out of memory( at \S+ UTC)?`)

func clusterIncidents(clusters []mysqlv1.MySQLCluster) (found []Incident) {
	for _, c := range clusters {
		for _, i := range c.Status.Instances {
			// The reason OutOfMemory of Degraded is hidden while an instance is down.
			if report := outOfMemoryReport.FindString(i.Why); report != "" {
				found = append(found, Incident{OOMKill, i.Name, report})
			}
		}
		for _, d := range c.Status.Decisions {
			if d.Reason == string(planner.ReasonElecting) {
				found = append(found, Incident{Failover, c.Name, d.Time.Format(time.StampMicro) + ": " + strings.Join(d.Because, "; ")})
			}
		}
	}
	return found
}

var oomKillCounter = regexp.MustCompile(`(?m)^oom_kill (\d+)$`)

// KernelOOMKills reads the kernel's counter in each running instance, so that the result does not depend on the
// operator's reports. With cgroup v1 the kernel kills only mysqld, which the pod's status does not show.
func (k *Kubernetes) KernelOOMKills(ctx context.Context, namespace string) (found []Incident, _ error) {
	pods := &corev1.PodList{}
	if err := k.List(ctx, pods, client.InNamespace(namespace)); err != nil {
		return nil, err
	}
	runs := func(c corev1.ContainerStatus) bool { return c.Name == naming.ContainerMySQL && c.State.Running != nil }
	for _, pod := range pods.Items {
		if !slices.ContainsFunc(pod.Status.ContainerStatuses, runs) {
			continue
		}
		out, err := k.Execute(ctx, Container{namespace, pod.Name, naming.ContainerMySQL}, nil,
			"sh", "-c", "cd /sys/fs/cgroup; cat memory.events || cat memory/memory.oom_control")
		count := oomKillCounter.FindStringSubmatch(out)
		if count == nil {
			return found, errors.Join(fmt.Errorf("found no count of OOM kills in %s", pod.Name), err)
		}
		if count[1] != "0" {
			found = append(found, Incident{OOMKill, pod.Name, "its cgroup has " + count[0]})
		}
	}
	return found, nil
}
