// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/uuid"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// watchedMetric is 1 while an operator is connected to the instance.
const watchedMetric = "mysql_instance_watched"

// restartOptions are the flags of the restart command.
type restartOptions struct {
	timeout time.Duration
	retry   bool
}

// Default timeouts for one instance and for all.
const (
	restartTimeout    = 5 * time.Minute
	restartAllTimeout = time.Hour
)

func restartCommand(open opener) *cobra.Command {
	var o restartOptions
	command := &cobra.Command{
		Use:   "restart NAME [INSTANCE]",
		Short: "Restart all instances one at a time, or one instance",
		Long: `Ask the operator to restart instances by recreating their pods, and wait until they are Ready and in sync again.

Without INSTANCE, the replicas are restarted one at a time, and the primary after a switchover. This applies a pending
change with a canary and automatic rollback, also in mode Manual and outside the maintenance window.

With INSTANCE, only that instance is restarted. Its data is kept, unless its PVC was deleted, in which case it is
re-cloned. The restart is refused if the instance is fenced, another instance is not Ready and in sync, no operator is
connected to the cluster, or the instance is the primary and no replica is in sync.

If you must restart an instance while the operator is down, use kubectl delete pod. There is no failover then, and writes
can block until the instance is back.`,
		Example:           "  kubectl mysql restart my-cluster\n  kubectl mysql restart my-cluster my-cluster-2",
		Args:              cobra.RangeArgs(1, 2),
		ValidArgsFunction: complete(open, true),
	}
	command.RunE = onCluster(open, func(ctx context.Context, s session, cluster *mysqlv1.MySQLCluster, args []string) error {
		switch {
		case len(args) > 0 && o.retry:
			return errors.New("--retry applies to the whole cluster: omit the instance")
		case len(args) > 0:
			return s.restart(ctx, cluster, args[0], o.timeout)
		case !command.Flags().Changed("timeout"):
			o.timeout = restartAllTimeout
		}
		return s.restartAll(ctx, cluster, o)
	})
	command.Flags().DurationVar(&o.timeout, "timeout", restartTimeout,
		"How long to wait for the result; 0 returns immediately. Without INSTANCE the default is 1h.")
	command.Flags().BoolVar(&o.retry, "retry", false, "Roll out the change that was rolled back again.")
	return command
}

func (s session) restart(ctx context.Context, c *mysqlv1.MySQLCluster, instance string, timeout time.Duration) error {
	pods, err := s.pods(ctx, c)
	if err != nil {
		return err
	}
	if err := checkRestart(c, pods, instance, s.Clock.Now()); err != nil {
		return err
	}
	if watched, known := s.metric(ctx, c.Namespace, haStatus(c).Primary, watchedMetric); known && watched == 0 {
		return fmt.Errorf("no operator is connected to this cluster, so %s cannot be restarted safely: start the operator first; see kubectl -n %s get pods",
			instance, naming.OperatorNamespace)
	}
	s.progress(consequence(c, instance))
	request := mysqlv1.RestartRequest{
		ID: string(uuid.NewUUID()), Object: string(c.UID), Instance: instance, Pod: string(pods[instance].UID),
		Time: metav1.NewTime(s.Clock.Now()),
	}
	if err := s.sendRequest(ctx, c, naming.AnnotationRestart, request); err != nil {
		return err
	}
	if timeout == 0 {
		s.print("Requested a restart of " + instance + ".")
		return nil
	}
	return s.awaitRestart(ctx, c, request, timeout)
}

// checkRestart returns an error, with advice, if the operator would refuse the restart. The operator checks again.
func checkRestart(c *mysqlv1.MySQLCluster, pods map[string]corev1.Pod, instance string, now time.Time) error {
	if err := errors.Join(checkRequestable(c, instance), checkAwake(c)); err != nil {
		return err
	}
	if step, refused := rollout.Refusal(restartView(c, pods), instance); refused {
		return errors.New(step.Message + refusalAdvice(c, step))
	}
	// There is only one annotation, so a new request would cancel the pending one.
	r := pendingRestart(c, now)
	if r.All {
		return errors.New("a restart of all instances is pending. To withdraw it: " + withdrawRestart(c))
	}
	if pod, found := pods[r.Instance]; found && r.Instance != instance && string(pod.UID) == r.Pod {
		return fmt.Errorf("a restart of %s is pending, and two instances are never restarted at once. To withdraw it: %s",
			r.Instance, withdrawRestart(c))
	}
	return nil
}

// restartView returns the part of a rollout.View that rollout.Refusal reads.
func restartView(c *mysqlv1.MySQLCluster, pods map[string]corev1.Pod) rollout.View {
	ha := haStatus(c)
	view := rollout.View{Primary: ha.Primary}
	for _, name := range instanceNames(c) {
		pod, exists := pods[name]
		view.Instances = append(view.Instances, rollout.Instance{
			Name:           name,
			InSync:         slices.Contains(members(ha.InSync), name),
			FenceRequested: c.Annotations[naming.AnnotationFence(name)] == string(c.UID),
			Pod:            rollout.Pod{Exists: exists, Terminating: pod.DeletionTimestamp != nil, Ready: isReady(pod)},
		})
	}
	return view
}

// refusalAdvice returns the sentence to append to a refusal, or "".
func refusalAdvice(c *mysqlv1.MySQLCluster, step rollout.Step) string {
	switch step.Reason { //nolint:exhaustive // the other reasons have no advice
	case rollout.ReasonFenced, rollout.ReasonOtherFenced:
		return fmt.Sprintf(". To unfence it: kubectl mysql unfence -n %s %s %s", c.Namespace, c.Name, step.Blocker)
	case rollout.ReasonNoReplicaInSync:
		return ". " + deletionAdvice("To restart it anyway", c, step.Instance)
	case rollout.ReasonOtherUnavailable:
		return ". " + deletionAdvice("If "+step.Instance+" is down too", c, step.Instance)
	}
	return ""
}

// deletionAdvice suggests deleting the pod directly, unless that could lose data or the last failover candidate: after
// a container is killed, its relay log cannot be trusted in a new pod (ADR 0032).
func deletionAdvice(when string, c *mysqlv1.MySQLCluster, instance string) string {
	if slices.Contains(instancesWith(c, mysqlv1.ReasonVolumeClaimDeleted), instance) {
		return "A PVC is being deleted, and its data would be removed with its pod: wait until the other instances are in sync"
	}
	if haStatus(c).Primary != instance && condition(c, mysqlv1.ConditionAvailable).Status != metav1.ConditionTrue {
		return "The cluster has no primary, and this instance may be the last failover candidate. " +
			"It would not be eligible in a recreated pod. Fix the startup failure instead of deleting the pod"
	}
	return fmt.Sprintf("%s: kubectl delete -n %s pod %s", when, c.Namespace, instance)
}

// consequence describes the effect of a restart on clients.
func consequence(c *mysqlv1.MySQLCluster, instance string) string {
	others := inSyncWithout(c, instance)
	enough := len(others) >= requiredCopies(c)
	switch primary := haStatus(c).Primary == instance; {
	case isStandby(c):
		return "The clients of " + instance + " are disconnected, and this standby may fall behind the primary site."
	case isFollowing(c):
		return "The clients of " + instance + " are disconnected, and the cluster may fall behind the server that it follows."
	case primary && enough:
		return instance + " is the primary. " + strings.Join(others, " or ") +
			" takes over; clients are disconnected and can write again shortly."
	case primary:
		return instance + " is the primary, and too few other instances are in sync for a switchover: writes block until enough are back."
	case enough:
		return instance + " leaves the in-sync set while it restarts; writes continue."
	}
	return fmt.Sprintf("Writes block until %s is back: %d instances must hold each write, and only %d others are in sync.",
		instance, requiredCopies(c), len(others))
}

// restartRequestOf returns the restart request in the annotation. A request copied from another object is ignored.
func restartRequestOf(c *mysqlv1.MySQLCluster) mysqlv1.RestartRequest {
	var r mysqlv1.RestartRequest
	if err := json.Unmarshal([]byte(c.Annotations[naming.AnnotationRestart]), &r); err != nil || r.Object != string(c.UID) {
		return mysqlv1.RestartRequest{}
	}
	return r
}

// pendingRestart returns the restart request in the annotation, unless it has expired.
func pendingRestart(c *mysqlv1.MySQLCluster, now time.Time) mysqlv1.RestartRequest {
	r := restartRequestOf(c)
	if (rollout.Request{Age: now.Sub(r.Time.Time)}).Expired() {
		return mysqlv1.RestartRequest{}
	}
	return r
}

// withdrawRestart returns the command that withdraws a pending restart request.
func withdrawRestart(c *mysqlv1.MySQLCluster) string {
	return fmt.Sprintf("kubectl annotate -n %s mysqlcluster %s %s-", c.Namespace, c.Name, naming.AnnotationRestart)
}
