// SPDX-License-Identifier: Apache-2.0

package instances

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"uuid"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/plugin/cli"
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

// RestartCommand returns `kubectl mysql restart`.
func RestartCommand(open cli.Opener) *cobra.Command {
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
		Example: "  kubectl mysql restart my-cluster\n  kubectl mysql restart my-cluster my-cluster-2",
	}
	command.RunE = open.OnCluster(func(ctx context.Context, s cli.Session, cluster *mysqlv1.MySQLCluster, args []string) error {
		switch {
		case len(args) > 0 && o.retry:
			return errors.New("--retry applies to the whole cluster: omit the instance")
		case len(args) > 0:
			return restart(ctx, s, cluster, args[0], o.timeout)
		case !command.Flags().Changed("timeout"):
			o.timeout = restartAllTimeout
		}
		return restartAll(ctx, s, cluster, o)
	})
	command.Flags().DurationVar(&o.timeout, "timeout", restartTimeout,
		"How long to wait for the result; 0 returns immediately. Without INSTANCE the default is 1h.")
	command.Flags().BoolVar(&o.retry, "retry", false, "Roll out the change that was rolled back again.")
	return command
}

func restart(ctx context.Context, s cli.Session, c *mysqlv1.MySQLCluster, instance string, timeout time.Duration) error {
	pods, err := s.Pods(ctx, c)
	if err != nil {
		return err
	}
	if err := checkRestart(c, pods, instance, s.Clock.Now()); err != nil {
		return err
	}
	request := mysqlv1.RestartRequest{Instance: instance, Pod: string(pods[instance].UID)}
	if err := sendRestart(ctx, s, c, &request, consequence(c, instance)); err != nil || !s.Waits(timeout, "a restart of "+instance) {
		return err
	}
	return awaitRestart(ctx, s, c, request, timeout)
}

// sendRestart prints the effect of a request, completes it and sends it, unless no operator would see it.
func sendRestart(ctx context.Context, s cli.Session, c *mysqlv1.MySQLCluster, r *mysqlv1.RestartRequest, effect string) error {
	if watched, known := s.Gauges(ctx, cli.HAStatus(c).Primary)[watchedMetric]; known && watched == 0 {
		problem := "no operator is connected to this cluster"
		if !r.All {
			problem += ", so " + r.Instance + " cannot be restarted safely"
		}
		return fmt.Errorf("%s: start the operator first; see kubectl -n %s get pods", problem, naming.OperatorNamespace)
	}
	s.Progress(effect)
	r.ID, r.Object, r.Time = uuid.NewV4().String(), string(c.UID), metav1.NewTime(s.Clock.Now())
	return s.SendRequest(ctx, c, naming.AnnotationRestart, r)
}

// checkRestart returns an error, with advice, if the operator would refuse the restart. The operator checks again.
func checkRestart(c *mysqlv1.MySQLCluster, pods map[string]corev1.Pod, instance string, now time.Time) error {
	if err := errors.Join(cli.CheckRequestable(c, instance), cli.CheckAwake(c)); err != nil {
		return err
	}
	if step, refused := rollout.Refusal(restartView(c, pods), instance); refused {
		return errors.New(step.Message + refusalAdvice(c, step))
	}
	// There is only one annotation, so a new request would cancel the pending one.
	r := cli.PendingRestart(c, now)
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
	ha := cli.HAStatus(c)
	view := rollout.View{Primary: ha.Primary}
	for _, name := range cli.InstanceNames(c) {
		pod, exists := pods[name]
		view.Instances = append(view.Instances, rollout.Instance{
			Name:           name,
			InSync:         slices.Contains(cli.Members(ha.InSync), name),
			FenceRequested: c.Annotations[naming.AnnotationFence(name)] == string(c.UID),
			Pod:            rollout.Pod{Exists: exists, Terminating: pod.DeletionTimestamp != nil, Ready: cli.IsReady(pod)},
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
	if i, _ := cli.InstanceStatus(c, instance); slices.Contains(i.Reasons, string(mysqlv1.ReasonVolumeClaimDeleted)) {
		return "A PVC is being deleted, and its data would be removed with its pod: wait until the other instances are in sync"
	}
	if cli.HAStatus(c).Primary != instance && cli.Condition(c, mysqlv1.ConditionAvailable).Status != metav1.ConditionTrue {
		return "The cluster has no primary, and this instance may be the last failover candidate. " +
			"It would not be eligible in a recreated pod. Fix the startup failure instead of deleting the pod"
	}
	return fmt.Sprintf("%s: kubectl delete -n %s pod %s", when, c.Namespace, instance)
}

// consequence describes the effect of a restart on clients.
func consequence(c *mysqlv1.MySQLCluster, instance string) string {
	others := inSyncWithout(c, instance)
	enough := len(others) >= requiredCopies(c)
	switch primary := cli.HAStatus(c).Primary == instance; {
	case cli.IsStandby(c):
		return "The clients of " + instance + " are disconnected, and this standby may fall behind the primary site."
	case cli.IsFollowing(c):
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

// withdrawRestart returns the command that withdraws a pending restart request.
func withdrawRestart(c *mysqlv1.MySQLCluster) string {
	return fmt.Sprintf("kubectl annotate -n %s mysqlcluster %s %s-", c.Namespace, c.Name, naming.AnnotationRestart)
}

// inSyncWithout returns the other members of the in-sync set.
func inSyncWithout(c *mysqlv1.MySQLCluster, instance string) []string {
	return slices.DeleteFunc(cli.Members(cli.HAStatus(c).InSync), func(name string) bool { return name == instance })
}

// requiredCopies returns how many instances must hold a write before it is acknowledged.
func requiredCopies(c *mysqlv1.MySQLCluster) int {
	if c.Spec.Replication.DataDurability == mysqlv1.DurabilityPreferred {
		return 1
	}
	return max(1, int(cli.HAStatus(c).MinInSync))
}

// restartState is the progress of a restart request.
type restartState int

const (
	// restartPending means that the operator has not answered yet.
	restartPending restartState = iota
	// restartDropped means that the annotation was removed although the pod was not deleted.
	restartDropped
	// restartStarted means that the old pod was deleted.
	restartStarted
	// restartDone means that the new pod is Ready and the instance is in sync, so the next one may be restarted.
	restartDone
)

// awaitRestart waits until the instance is Ready and in sync in a new pod, or the request is refused.
func awaitRestart(ctx context.Context, s cli.Session, c *mysqlv1.MySQLCluster, r mysqlv1.RestartRequest, timeout time.Duration) error {
	last := restartPending
	err := s.Watch(ctx, c, timeout, func(ctx context.Context, now *mysqlv1.MySQLCluster) (bool, error) {
		state, err := readRestartState(ctx, s, now, r)
		if err != nil {
			return false, err
		}
		last = state
		return state == restartDone || state == restartDropped, nil
	})
	switch {
	case wait.Interrupted(err) && last == restartPending:
		return fmt.Errorf("the operator has not restarted %s yet; check that it is running. "+
			"The request expires five minutes after it was sent; to withdraw it: %s", r.Instance, withdrawRestart(c))
	case wait.Interrupted(err):
		return fmt.Errorf("%s was restarted but is not in sync yet; run `kubectl mysql why` for details", r.Instance)
	case err != nil:
		return err
	case last == restartDropped:
		return errors.New(explainDropped(ctx, s, c, r))
	}
	s.Print(r.Instance + " is Ready again and in sync.")
	return nil
}

// readRestartState reads the pod after the cluster. The operator deletes the pod before it removes the annotation, so
// in this order an executed request never looks dropped.
func readRestartState(ctx context.Context, s cli.Session, now *mysqlv1.MySQLCluster, r mysqlv1.RestartRequest) (restartState, error) {
	var pod corev1.Pod
	err := s.API.Get(ctx, s.Key(r.Instance), &pod)
	if client.IgnoreNotFound(err) != nil {
		return restartPending, fmt.Errorf("read pod %s: %w", r.Instance, err)
	}
	untouched := string(pod.UID) == r.Pod && pod.DeletionTimestamp == nil
	switch {
	case untouched && cli.RestartRequestOf(now).ID == r.ID:
		return restartPending, nil
	case untouched:
		return restartDropped, nil
	case cli.IsReady(pod) && slices.Contains(cli.Members(cli.HAStatus(now).InSync), r.Instance):
		return restartDone, nil
	}
	return restartStarted, nil
}

// explainDropped returns the operator's reason for refusing a request. Its event is written after the annotation is
// removed, so this waits briefly for it.
func explainDropped(ctx context.Context, s cli.Session, c *mysqlv1.MySQLCluster, r mysqlv1.RestartRequest) string {
	var cause string
	err := s.Until(ctx, maxEventPolls*cli.PollInterval, func(ctx context.Context) (bool, error) {
		events, err := s.Events(ctx, c)
		cause = refusalOf(events, r.ID)
		return cause != "", err
	})
	if err != nil {
		return r.Instance + " was not restarted: the request was refused, withdrawn or replaced by another"
	}
	return cause
}
