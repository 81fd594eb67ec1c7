// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/uuid"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// fieldOwner is the field manager of the plugin's writes.
const fieldOwner = "kubectl-mysql"

// maxEventPolls is how many polls to wait for the event that explains a refusal, which is written shortly after it.
const maxEventPolls = 12

// promotion holds the flags of `promote`.
type promotion struct {
	force, acceptDataLoss, yes bool
	timeout                    time.Duration
}

func promoteCommand(open opener) *cobra.Command {
	o := promotion{}
	command := &cobra.Command{
		Use:   "promote NAME INSTANCE",
		Short: "Promote an instance to primary",
		Long: `Promote an instance to primary and wait until it accepts writes.

The operator closes the old primary, waits for the instance to catch up, and opens it. Writes pause briefly and no data
is lost. If the switchover times out, the old primary is reopened and the command reports why.

--force kills commits that prevent the old primary from closing. No acknowledged write is lost.

--accept-data-loss is for disaster recovery, when every instance that holds all acknowledged writes is lost. The
operator rejects it while such an instance is available. If the lost instances return, their data is preserved but not
used. If the operator cannot verify that the old primary has stopped, stop it yourself and add --force. Otherwise
clients could write to both primaries (split brain).`,
		Example: `  kubectl mysql promote my-cluster my-cluster-1
  kubectl mysql promote my-cluster my-cluster-2 --accept-data-loss`,
		Args:              cobra.ExactArgs(2),
		ValidArgsFunction: complete(open, true),
		RunE: onCluster(open, func(ctx context.Context, s session, cluster *mysqlv1.MySQLCluster, args []string) error {
			return s.promote(ctx, cluster, args[0], o)
		}),
	}
	command.Flags().BoolVar(&o.force, "force", false, "Kill commits that prevent the old primary from closing.")
	command.Flags().BoolVar(&o.acceptDataLoss, "accept-data-loss", false, "Promote even if acknowledged writes may be lost. Prompts for the instance name.")
	command.Flags().BoolVarP(&o.yes, "yes", "y", false, "Do not prompt for confirmation.")
	command.Flags().DurationVar(&o.timeout, "timeout", time.Minute, "How long to wait for the result; 0 returns immediately.")
	return command
}

func (s session) promote(ctx context.Context, cluster *mysqlv1.MySQLCluster, instance string, o promotion) error {
	if err := checkRequestable(cluster, instance); err != nil {
		return err
	}
	if o.acceptDataLoss && !o.yes {
		if err := s.confirm(cluster, instance); err != nil {
			return err
		}
	}
	request := mysqlv1.PromoteRequest{
		ID: string(uuid.NewUUID()), Object: string(cluster.UID), Instance: instance, Force: o.force, AcceptDataLoss: o.acceptDataLoss,
	}
	if err := s.sendRequest(ctx, cluster, naming.AnnotationPromote, request); err != nil {
		return err
	}
	if o.timeout == 0 {
		s.print("Requested promotion of " + instance + ".")
		return nil
	}
	return s.awaitAnswer(ctx, cluster, request, o.timeout)
}

// checkRequestable rejects a request that the operator would not answer. The operator decides whether to execute it.
func checkRequestable(c *mysqlv1.MySQLCluster, instance string) error {
	switch {
	case c.DeletionTimestamp != nil:
		return errors.New(c.Name + " is being deleted")
	case c.Annotations[naming.AnnotationPaused] == "true":
		return errors.New(c.Name + " is paused, so the operator would not answer; resume it with: kubectl annotate -n " +
			c.Namespace + " mysqlcluster " + c.Name + " " + naming.AnnotationPaused + "-")
	}
	return checkInstance(c, instance)
}

// confirm requires the user to type the instance name, so that a stray key press cannot accept data loss.
func (s session) confirm(c *mysqlv1.MySQLCluster, instance string) error {
	s.progress(risk(c, instance))
	if !s.askToType(instance) {
		return errors.New("canceled: the input does not match " + instance)
	}
	return nil
}

// askToType prompts for a name, and reports whether the user typed it.
func (s session) askToType(name string) bool {
	_, _ = fmt.Fprintf(s.Streams.ErrOut, "Type %s to continue: ", name)
	line, _ := bufio.NewReader(s.Streams.In).ReadString('\n') // input before EOF counts; no input cancels
	return strings.TrimSpace(line) == name
}

// risk describes what may be lost.
func risk(c *mysqlv1.MySQLCluster, instance string) string {
	others := inSyncWithout(c, instance)
	if len(others) == 0 {
		return "Acknowledged writes that exist only on the missing instances will be lost."
	}
	return "Acknowledged writes that exist only on " + strings.Join(others, ", ") + " will be lost."
}

// sendRequest writes a request as JSON to the annotation key.
func (s session) sendRequest(ctx context.Context, c *mysqlv1.MySQLCluster, key string, request any) error {
	value, err := json.Marshal(request)
	if err != nil {
		return fmt.Errorf("encode request: %w", err)
	}
	return s.annotate(ctx, c, key, string(value))
}

// annotate sets an annotation, or removes it if value is nil. The UID makes the API server reject the patch if the
// cluster has been replaced by another with the same name.
func (s session) annotate(ctx context.Context, c *mysqlv1.MySQLCluster, key string, value any) error {
	patch, err := json.Marshal(map[string]any{"metadata": map[string]any{"uid": c.UID, "annotations": map[string]any{key: value}}})
	if err != nil {
		return fmt.Errorf("encode request: %w", err)
	}
	if err := s.api.Patch(ctx, c.DeepCopy(), client.RawPatch(types.MergePatchType, patch), client.FieldOwner(fieldOwner)); err != nil {
		return fmt.Errorf("write request to MySQLCluster %s: %w", c.Name, err)
	}
	return nil
}

// awaitAnswer waits until the request is executed or refused, and prints its progress.
func (s session) awaitAnswer(ctx context.Context, c *mysqlv1.MySQLCluster, r mysqlv1.PromoteRequest, timeout time.Duration) error {
	last, pollsLeft := answer{text: "the operator has not responded"}, maxEventPolls
	err := s.until(ctx, timeout, func(ctx context.Context) (bool, error) {
		now, err := s.cluster(ctx, c.Name)
		if err != nil {
			return false, err
		}
		events, _ := s.events(ctx, c) // without permission to read events, a refusal has no explanation
		got := answerTo(now, events, r)
		if (got.state == answerPending || got.state == answerOpening) && got.text != last.text {
			s.progress(got.text)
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
	s.print(last.text)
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
	ha := haStatus(c)
	switch {
	case ha.Answered != r.ID && requestOf(c).ID != r.ID:
		return answer{answerRefused, "the request was withdrawn or replaced by another before its result was seen"}
	case ha.Answered != r.ID && ha.Step != "":
		return answer{answerPending, "Step in progress: " + stepName(ha) + "."}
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
	ha := haStatus(c)
	switch {
	case !ha.Opened:
		return answer{answerOpening, ha.Primary + " is the primary and will open when enough replicas are connected."}
	case condition(c, mysqlv1.ConditionAvailable).Status == metav1.ConditionFalse:
		return answer{answerOpening, ha.Primary + " is the primary but does not accept writes yet."}
	case isFollowing(c):
		return answer{answerDone, ha.Primary + " is the primary and " + followingState(c) + "."}
	}
	return answer{answerDone, ha.Primary + " is the primary and accepts writes."}
}
