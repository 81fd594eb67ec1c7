// SPDX-License-Identifier: Apache-2.0

package collect

import (
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/diagnosis"
)

// +kubebuilder:rbac:groups="",resources=pods/log,verbs=get
// +kubebuilder:rbac:groups="",resources=pods;persistentvolumeclaims,verbs=get
// +kubebuilder:rbac:groups="",resources=events;nodes,verbs=list

const (
	// logLines is more than a report shows, because the query logs and other lines are removed.
	logLines    = 1000
	maxLogBytes = 4 << 20
	// timeout applies to one instance. The log of a pod on an unreachable node would never arrive.
	timeout = 15 * time.Second
)

// Collector reads facts. It never reads a Secret.
type Collector struct {
	// Reader must be uncached: the operator's cache holds neither events nor the status of nodes.
	Reader  client.Reader
	OpenLog func(context.Context, client.ObjectKey, *corev1.PodLogOptions) (io.ReadCloser, error)
}

// Instance reads what it can about the instance of a pod, and lists the rest as unavailable.
func (c Collector) Instance(ctx context.Context, key client.ObjectKey) diagnosis.InstanceFacts {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	facts := diagnosis.InstanceFacts{Name: key.Name}
	read := func(what string, err error) bool {
		if err != nil {
			facts.Unavailable = append(facts.Unavailable, fmt.Sprintf("%s: %v", what, err))
		}
		return err == nil
	}
	var events corev1.EventList
	about := client.MatchingFields{"involvedObject.kind": "Pod", "involvedObject.name": key.Name}
	if read("events", c.Reader.List(ctx, &events, client.InNamespace(key.Namespace), about)) {
		facts.Events = events.Items
	}
	pvc := &corev1.PersistentVolumeClaim{}
	if read("PVC", c.Reader.Get(ctx, client.ObjectKey{Namespace: key.Namespace, Name: naming.PVC(key.Name)}, pvc)) {
		facts.PVC = pvc
	}
	pod := &corev1.Pod{}
	if !read("pod", c.Reader.Get(ctx, key, pod)) {
		return facts
	}
	facts.Pod = pod
	// The operator may list nodes, but not get them.
	var nodes corev1.NodeList
	named := client.MatchingFields{"metadata.name": pod.Spec.NodeName}
	if pod.Spec.NodeName != "" && read("node", c.Reader.List(ctx, &nodes, named)) && len(nodes.Items) == 1 {
		facts.Node = &nodes.Items[0]
	}
	for _, options := range logsOf(pod) {
		text, err := c.log(ctx, key, options)
		read("log of container "+options.Container, err)
		facts.Log += text + "\n"
	}
	return facts
}

// logsOf selects the logs of the operator's containers, oldest first. Nothing is known about what other containers log.
func logsOf(pod *corev1.Pod) []corev1.PodLogOptions {
	var out []corev1.PodLogOptions
	for _, c := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		if c.Name != naming.ContainerMySQL && c.Name != naming.ContainerInstall {
			continue
		}
		// Until a container runs again, its current log is that of the crash.
		if c.State.Running != nil && c.LastTerminationState.Terminated != nil {
			out = append(out, corev1.PodLogOptions{Container: c.Name, Previous: true})
		}
		if c.State.Waiting == nil || c.LastTerminationState.Terminated != nil {
			out = append(out, corev1.PodLogOptions{Container: c.Name})
		}
	}
	return out
}

func (c Collector) log(ctx context.Context, key client.ObjectKey, options corev1.PodLogOptions) (string, error) {
	options.Timestamps, options.TailLines = true, new(int64(logLines))
	body, err := c.OpenLog(ctx, key, &options)
	if err != nil {
		return "", err
	}
	defer func() { _ = body.Close() }() // it was only read
	text, err := io.ReadAll(io.LimitReader(body, maxLogBytes))
	return string(text), err
}
