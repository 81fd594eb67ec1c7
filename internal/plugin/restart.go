// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/naming"
)

func restartCommand(open opener) *cobra.Command {
	var timeout time.Duration
	command := &cobra.Command{
		Use:   "restart NAME INSTANCE",
		Short: "Restart one instance, so that it takes new settings",
		Long: `Restart one instance by deleting its pod, and wait until it is Ready and in sync again. Its data stays,
unless its volume claim was deleted: then it is cloned anew.

It is refused for a fenced instance, while another one is not in sync, while no operator hears the cluster, and for a primary that no replica is in sync with. To restart a whole
cluster, restart the replicas one after the other and the primary last.`,
		Example:           "  kubectl mysql restart my-cluster my-cluster-2",
		Args:              cobra.ExactArgs(2),
		ValidArgsFunction: complete(open, true),
		RunE: onCluster(open, func(ctx context.Context, s session, cluster *mysqlv1.MySQLCluster, args []string) error {
			return s.restart(ctx, cluster, args[0], timeout)
		}),
	}
	command.Flags().DurationVar(&timeout, "timeout", 5*time.Minute, "How long to wait until it is Ready again; 0: not at all.")
	return command
}

func (s session) restart(ctx context.Context, cluster *mysqlv1.MySQLCluster, instance string, timeout time.Duration) error {
	pods, err := s.pods(ctx, cluster)
	if err != nil {
		return err
	}
	pod, err := restartable(cluster, pods, instance)
	if err != nil {
		return err
	}
	// Nobody would leave the instance out, or make another one the primary.
	if listens, known := s.metric(ctx, cluster.Namespace, haStatus(cluster).Primary, watchedMetric); known && listens == 0 {
		return fmt.Errorf(
			"no operator hears this cluster, so nobody would take over from %s: bring one back first; kubectl -n %s get pods", instance, naming.OperatorNamespace)
	}
	s.progress(consequence(cluster, instance))
	// By UID: the pod that was looked at, and not one that has replaced it since.
	if err := s.api.Delete(ctx, &pod, client.Preconditions{UID: &pod.UID}); err != nil {
		return fmt.Errorf("delete pod %s: %w", instance, err)
	}
	if timeout == 0 {
		s.print("Pod " + instance + " is being deleted, and will be made anew.")
		return nil
	}
	return s.awaitReady(ctx, cluster, &pod, timeout)
}

// watchedMetric tells whether an operator listens to an instance.
const watchedMetric = "mysql_instance_watched"

// restartable returns the pod to delete, or says why not. Two instances that are away at once could be all that hold a write.
func restartable(c *mysqlv1.MySQLCluster, pods map[string]corev1.Pod, instance string) (corev1.Pod, error) {
	if err := checkRequestable(c, instance); err != nil {
		return corev1.Pod{}, err
	}
	if why := staysAway(c, instance); why != "" {
		return corev1.Pod{}, errors.New(why + ", also in a new pod")
	}
	if haStatus(c).Primary == instance && len(inSyncWithout(c, instance)) == 0 {
		return corev1.Pod{}, fmt.Errorf(
			"%s is the primary, and no replica is in sync to take over: writes would stop until it is back. %s",
			instance, allTheSame("If you want that", c, instance))
	}
	if why := othersAway(c, pods, instance); why != "" {
		return corev1.Pod{}, fmt.Errorf("%s: two instances are never restarted at once. %s",
			why, allTheSame("If "+instance+" does not run either", c, instance))
	}
	pod, found := pods[instance]
	switch {
	case !found:
		return corev1.Pod{}, errors.New(instance + " has no pod")
	case pod.DeletionTimestamp != nil:
		return corev1.Pod{}, errors.New(instance + " is being restarted already")
	}
	return pod, nil
}

// allTheSame is how to restart an instance that should not be. Where its volume claim was deleted the last copy would go with the pod; and where its container was
// killed nobody has synced its volume (ADR 0032).
func allTheSame(when string, c *mysqlv1.MySQLCluster, instance string) string {
	degraded := condition(c, mysqlv1.ConditionDegraded)
	if degraded.Reason == string(mysqlv1.ReasonVolumeClaimDeleted) && strings.Contains(degraded.Message, instance) {
		return "Its volume claim is being deleted, and its data would go with the pod: wait until the others are in sync"
	}
	if haStatus(c).Primary != instance && condition(c, mysqlv1.ConditionAvailable).Status != metav1.ConditionTrue {
		return "While there is no primary it may be the last one that can take over, and not in a new pod: mend what keeps it from starting"
	}
	return fmt.Sprintf("%s: kubectl delete -n %s pod %s", when, c.Namespace, instance)
}

// othersAway names another instance that is not back; empty when all are.
func othersAway(c *mysqlv1.MySQLCluster, pods map[string]corev1.Pod, than string) string {
	for _, name := range instanceNames(c) {
		switch {
		case name == than:
		case staysAway(c, name) != "":
			return staysAway(c, name)
		case !isReady(pods[name]):
			return name + " is not Ready"
		case !slices.Contains(members(haStatus(c).InSync), name):
			return name + " is not in sync yet"
		}
	}
	return ""
}

// staysAway says that an instance is fenced, so that waiting for it is in vain; empty when it is not.
func staysAway(c *mysqlv1.MySQLCluster, instance string) string {
	if c.Annotations[naming.AnnotationFence(instance)] != string(c.UID) || slices.Contains(members(haStatus(c).InSync), instance) {
		return ""
	}
	return fmt.Sprintf("%s stays away until `kubectl mysql unfence -n %s %s %s`", instance, c.Namespace, c.Name, instance)
}

func isReady(pod corev1.Pod) bool {
	return pod.DeletionTimestamp == nil && slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
	})
}

// consequence says what clients will notice.
func consequence(c *mysqlv1.MySQLCluster, instance string) string {
	others := inSyncWithout(c, instance)
	enough := len(others) >= requiredCopies(c)
	switch primary := haStatus(c).Primary == instance; {
	case primary && enough:
		return instance + " is the primary. One of " + strings.Join(others, ", ") + " takes over; clients lose their connections, and can write again in a moment."
	case primary:
		return instance + " is the primary, and too few others are in sync to take over in advance: writes wait until enough are back."
	case enough:
		return instance + " leaves the in-sync set while it restarts; writes go on."
	}
	return fmt.Sprintf("Writes wait until %s is back: %d must hold each, and only %d others are in sync.", instance, requiredCopies(c), len(others))
}

// awaitReady waits until the new pod is Ready and the instance in sync: only then may the next one be restarted.
func (s session) awaitReady(ctx context.Context, c *mysqlv1.MySQLCluster, old *corev1.Pod, timeout time.Duration) error {
	err := s.until(ctx, timeout, func(ctx context.Context) (bool, error) {
		pod, now := &corev1.Pod{}, &mysqlv1.MySQLCluster{}
		err := s.api.Get(ctx, client.ObjectKeyFromObject(old), pod)
		if apierrors.IsNotFound(err) {
			return false, nil // between the old one and the new one
		}
		if err != nil || pod.UID == old.UID || !isReady(*pod) {
			return false, err
		}
		err = s.api.Get(ctx, client.ObjectKeyFromObject(c), now)
		return slices.Contains(members(haStatus(now).InSync), old.Name), err
	})
	if wait.Interrupted(err) {
		return fmt.Errorf("%s was restarted and is not in sync yet; `kubectl mysql why` tells more", old.Name)
	}
	if err != nil {
		return err
	}
	s.print(old.Name + " is Ready again and in sync.")
	return nil
}
