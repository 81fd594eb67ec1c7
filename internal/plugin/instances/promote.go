// SPDX-License-Identifier: Apache-2.0

package instances

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"
	"uuid"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/plugin/cli"
)

// maxEventPolls is how many polls to wait for the event that explains a refusal, which is written shortly after it.
const maxEventPolls = 12

// promotion holds the flags of `promote`.
type promotion struct {
	force, acceptDataLoss, yes bool
	timeout                    time.Duration
}

// PromoteCommand returns `kubectl mysql promote`.
func PromoteCommand(open cli.Opener) *cobra.Command {
	o := promotion{}
	command := &cobra.Command{
		Use:   "promote NAME INSTANCE",
		Short: "Promote an instance to primary",
		Long: `Promote an instance to primary and wait until it accepts writes.

The operator closes the old primary, waits for the instance to catch up, and opens it. Writes pause briefly and no data
is lost. If the switchover times out, the old primary is reopened and the command reports why.

--force kills commits that prevent the old primary from closing. No acknowledged write is lost. It also allows an
instance whose data differs from the primary's, and makes that data the cluster's.

--accept-data-loss is for disaster recovery, when every instance that holds all acknowledged writes is lost. The
operator rejects it while such an instance is available. If the lost instances return, their data is preserved but not
used. If the operator cannot verify that the old primary has stopped, stop it yourself and add --force. Otherwise
clients could write to both primaries (split brain).`,
		Example: `  kubectl mysql promote my-cluster my-cluster-1
  kubectl mysql promote my-cluster my-cluster-2 --accept-data-loss`,
		RunE: onInstance(open, o.run),
	}
	command.Flags().BoolVar(&o.force, "force", false, "Kill commits that prevent the old primary from closing, and allow an instance that differs.")
	command.Flags().BoolVar(&o.acceptDataLoss, "accept-data-loss", false, "Promote even if acknowledged writes may be lost. Prompts for the instance name.")
	command.Flags().BoolVarP(&o.yes, "yes", "y", false, "Do not prompt for confirmation.")
	command.Flags().DurationVar(&o.timeout, "timeout", time.Minute, "How long to wait for the result; 0 returns immediately.")
	return command
}

// onInstance runs a command on the instance that its second argument names, if the operator would answer a request.
func onInstance(open cli.Opener, run func(context.Context, cli.Session, *mysqlv1.MySQLCluster, string) error) func(*cobra.Command, []string) error {
	return open.OnCluster(func(ctx context.Context, s cli.Session, c *mysqlv1.MySQLCluster, args []string) error {
		if err := cli.CheckRequestable(c, args[0]); err != nil {
			return err
		}
		return run(ctx, s, c, args[0])
	})
}

func (o *promotion) run(ctx context.Context, s cli.Session, cluster *mysqlv1.MySQLCluster, instance string) error {
	if o.acceptDataLoss && !o.yes && !s.Confirm(risk(cluster, instance), instance) {
		return errors.New("canceled: the input does not match " + instance)
	}
	request := mysqlv1.PromoteRequest{
		ID: uuid.NewV4().String(), Object: string(cluster.UID), Instance: instance, Force: o.force, AcceptDataLoss: o.acceptDataLoss,
	}
	if err := s.SendRequest(ctx, cluster, naming.AnnotationPromote, request); err != nil || !s.Waits(o.timeout, "promotion of "+instance) {
		return err
	}
	return awaitAnswer(ctx, s, cluster, request, o.timeout)
}

// risk describes what may be lost.
func risk(c *mysqlv1.MySQLCluster, instance string) string {
	others := inSyncWithout(c, instance)
	if len(others) == 0 {
		return "Acknowledged writes that exist only on the missing instances will be lost."
	}
	return "Acknowledged writes that exist only on " + strings.Join(others, ", ") + " will be lost."
}

// awaitAnswer waits until the request is executed or refused, and prints its progress.
func awaitAnswer(ctx context.Context, s cli.Session, c *mysqlv1.MySQLCluster, r mysqlv1.PromoteRequest, timeout time.Duration) error {
	last, pollsLeft := answer{text: "the operator has not responded"}, maxEventPolls
	err := s.Watch(ctx, c, timeout, func(ctx context.Context, now *mysqlv1.MySQLCluster) (bool, error) {
		events, _ := s.Events(ctx, c) // without permission to read events, a refusal has no explanation
		got := answerTo(now, events, r)
		if (got.state == answerPending || got.state == answerOpening) && got.text != last.text {
			s.Progress(got.text)
		}
		last = got
		if got.state == answerUnexplained {
			pollsLeft--
		}
		return got.state == answerDone || got.state == answerRefused || pollsLeft == 0, nil
	})
	if err := outcome(c, last, err); err != nil {
		return err
	}
	s.Print(last.text)
	return nil
}

// outcome returns nil if the request was executed, or else an error that describes its state.
func outcome(c *mysqlv1.MySQLCluster, last answer, err error) error {
	switch {
	case wait.Interrupted(err) && last.state == answerOpening:
		return fmt.Errorf("%s The request can no longer be withdrawn; run `kubectl mysql why -n %s %s` for details", last.text, c.Namespace, c.Name)
	case wait.Interrupted(err):
		return fmt.Errorf("no result yet (%s). The request is still pending; run `kubectl mysql why -n %s %s` for details, or withdraw it with: kubectl annotate -n %s mysqlcluster %s %s-",
			strings.TrimSuffix(last.text, "."), c.Namespace, c.Name, c.Namespace, c.Name, naming.AnnotationPromote)
	case err != nil:
		return err
	case last.state != answerDone:
		return errors.New(last.text)
	}
	return nil
}

type answerState int

const (
	answerPending answerState = iota
	// answerOpening means that the instance was promoted but does not accept writes yet.
	answerOpening
	// answerUnexplained means that the request was refused and its event has not been seen.
	answerUnexplained
	answerRefused
	answerDone
)

// answer is the current state of a request.
type answer struct {
	state answerState
	text  string
}

// answerTo derives the state of a promote request from the cluster's status and events.
func answerTo(c *mysqlv1.MySQLCluster, events []corev1.Event, r mysqlv1.PromoteRequest) answer {
	ha := cli.HAStatus(c)
	switch {
	case ha.Answered != r.ID && cli.PromoteRequestOf(c).ID != r.ID:
		return answer{answerRefused, "the request was withdrawn or replaced by another before its result was seen"}
	case ha.Answered != r.ID && ha.Step != "":
		return answer{answerPending, "Step in progress: " + cli.StepName(ha) + "."}
	case ha.Answered != r.ID:
		return answer{answerPending, "Waiting for the operator."}
	case ha.Primary == r.Instance:
		return carriedOut(c)
	}
	if cause := refusalOf(events, r.ID); cause != "" {
		return answer{answerRefused, cause + "; the primary is " + ha.Primary}
	}
	return answer{answerUnexplained, "the operator rejected or aborted the request; the primary is " + ha.Primary}
}

// refusalOf returns the operator's explanation for refusing a request, or "". It is used only for display.
func refusalOf(events []corev1.Event, id string) string {
	const reasonRefused = "RequestRefused"
	for _, e := range events {
		if _, cause, found := strings.Cut(e.Message, id+": "); found && e.Reason == reasonRefused {
			return cause
		}
	}
	return ""
}

// carriedOut describes the state of the instance that was promoted.
func carriedOut(c *mysqlv1.MySQLCluster) answer {
	ha := cli.HAStatus(c)
	switch {
	case !ha.Opened:
		return answer{answerOpening, ha.Primary + " is the primary and will open when enough replicas are connected."}
	case cli.Condition(c, mysqlv1.ConditionAvailable).Status == metav1.ConditionFalse:
		return answer{answerOpening, ha.Primary + " is the primary but does not accept writes yet."}
	case cli.IsFollowing(c):
		return answer{answerDone, ha.Primary + " is the primary and " + cli.FollowingState(c) + "."}
	}
	return answer{answerDone, ha.Primary + " is the primary and accepts writes."}
}
