// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/status"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// missingPodInterval is how long a pod may be missing before the operator looks for the cause, and how often it
// looks again. Events are not watched, and an ordinary restart must not cause requests for them.
const missingPodInterval = 5 * time.Second

// Reasons of the StatefulSet controller's events.
const (
	reasonFailedCreate     = "FailedCreate"
	reasonSuccessfulCreate = "SuccessfulCreate"
)

// +kubebuilder:rbac:groups="",resources=events,verbs=list

// findRefusedPods records why the StatefulSet controller cannot create missing pods. Pod Security, quotas, LimitRanges
// and admission webhooks refuse the pod or its PVC, so only an event of the StatefulSet has the cause.
func (r *Reconciler) findRefusedPods(ctx context.Context, s *scope) kube.Outcome {
	out, overdue := kube.Done(), []string(nil)
	for _, name := range s.missingPods() {
		out = kube.Wait(missingPodInterval, mysqlv1.ReasonInstancesNotReady)
		if s.now.Sub(s.seen[name].since) >= missingPodInterval {
			overdue = append(overdue, name)
		}
	}
	if len(overdue) == 0 {
		return out
	}
	list := &corev1.EventList{}
	err := r.Uncached.List(ctx, list, client.InNamespace(s.cluster.Namespace), client.MatchingFields{"involvedObject.uid": string(s.set.UID)})
	if err != nil {
		return kube.Retry(fmt.Errorf("list the events of the StatefulSet: %w", err))
	}
	s.found.refusedPods = map[string]string{}
	for _, name := range overdue {
		if message := podRefusal(list.Items, name); message != "" {
			s.found.refusedPods[name] = message
		}
	}
	return out
}

// missingPods returns the instances whose pod the StatefulSet controller has yet to create.
func (s *scope) missingPods() []string {
	if s.set == nil || s.set.DeletionTimestamp != nil {
		return nil
	}
	var names []string
	for ordinal := range int(ptr.Deref(s.set.Spec.Replicas, 1)) {
		if name := naming.Instance(s.cluster.Name, ordinal); s.pods[name] == nil {
			names = append(names, name)
		}
	}
	return names
}

// podRefusal returns the message of the latest failure to create a pod or its PVC, unless a later attempt succeeded.
func podRefusal(events []corev1.Event, pod string) string {
	var message string
	var failed, succeeded time.Time
	for _, e := range events {
		at := cmp.Or(e.LastTimestamp, e.CreationTimestamp).Time
		switch {
		case !strings.Contains(e.Message, "Pod "+pod+" "): // the message is the only field that names the pod
		case e.Reason == reasonFailedCreate && !at.Before(failed):
			message, failed = e.Message, at
		case e.Reason == reasonSuccessfulCreate && at.After(succeeded):
			succeeded = at
		}
	}
	if succeeded.After(failed) {
		return ""
	}
	return message
}

// startupFailure returns why an instance's pod cannot be created or started.
func (s *scope) startupFailure(instance string) status.Problem {
	if message := s.found.refusedPods[instance]; message != "" {
		return status.Problem{Reason: mysqlv1.ReasonPodRefused, Message: message}
	}
	return clusterstate.PodFailure(s.pods[instance])
}
