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
	"github.com/keelson-dev/mysql-operator/internal/naming"
)

// fieldOwner is who the API server notes for what the plugin writes.
const fieldOwner = "kubectl-mysql"

// maxEventPolls is how many looks a refusal may go without the event that says why: it is written a moment later.
const maxEventPolls = 12

// promotion is what the flags of `promote` say.
type promotion struct {
	force, acceptDataLoss, yes bool
	timeout                    time.Duration
}

func promoteCommand(open opener) *cobra.Command {
	o := promotion{}
	command := &cobra.Command{
		Use:   "promote NAME INSTANCE",
		Short: "Make another instance the primary",
		Long: `Make another instance the primary, and wait until it accepts writes.

The operator closes the old primary, lets the instance receive the rest, and opens it: clients wait for a moment, and nothing
is lost. If that cannot be done in time the old primary opens again, and the command says why.

--force ends commits that keep the old primary from closing; nothing that was acknowledged is lost by it.

--accept-data-loss is for the day when every instance that holds all acknowledged writes is gone. The operator refuses it while
one is left. What the missing ones hold is kept when they come back, but no longer followed. If the operator cannot tell whether
the old primary still runs somewhere, make sure that it does not, and add --force: clients could write to both otherwise.`,
		Example: `  kubectl mysql promote my-cluster my-cluster-1
  kubectl mysql promote my-cluster my-cluster-2 --accept-data-loss`,
		Args:              cobra.ExactArgs(2),
		ValidArgsFunction: complete(open, true),
		RunE: onCluster(open, func(ctx context.Context, s session, cluster *mysqlv1.MySQLCluster, args []string) error {
			return s.promote(ctx, cluster, args[0], o)
		}),
	}
	command.Flags().BoolVar(&o.force, "force", false, "End commits that keep the old primary from closing.")
	command.Flags().BoolVar(&o.acceptDataLoss, "accept-data-loss", false, "Promote although acknowledged writes may be lost; asks for the instance's name.")
	command.Flags().BoolVarP(&o.yes, "yes", "y", false, "Do not ask.")
	command.Flags().DurationVar(&o.timeout, "timeout", time.Minute, "How long to wait for the outcome; 0: not at all.")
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
	if err := s.ask(ctx, cluster, request); err != nil {
		return err
	}
	if o.timeout == 0 {
		s.print("Asked the operator to make " + instance + " the primary.")
		return nil
	}
	return s.awaitAnswer(ctx, cluster, request, o.timeout)
}

// answerable refuses what nobody would answer. Whether it can be done is the operator's to say.
func checkRequestable(c *mysqlv1.MySQLCluster, instance string) error {
	switch {
	case c.DeletionTimestamp != nil:
		return errors.New(c.Name + " is being deleted")
	case c.Annotations[naming.AnnotationPaused] == "true":
		return errors.New(c.Name + " is paused, so the operator would not answer; end that with: kubectl annotate -n " +
			c.Namespace + " mysqlcluster " + c.Name + " " + naming.AnnotationPaused + "-")
	}
	return checkInstance(c, instance)
}

// confirm lets a person type what is about to be done: a key pressed twice is not a decision.
func (s session) confirm(c *mysqlv1.MySQLCluster, instance string) error {
	s.progress(risk(c, instance))
	_, _ = fmt.Fprintf(s.Streams.ErrOut, "Type %s to go on: ", instance)
	line, _ := bufio.NewReader(s.Streams.In).ReadString('\n') // what was typed before the end counts, and nothing is a no
	if strings.TrimSpace(line) != instance {
		return errors.New("nothing was done: that is not " + instance)
	}
	return nil
}

// risk says what may be lost.
func risk(c *mysqlv1.MySQLCluster, instance string) string {
	others := inSyncWithout(c, instance)
	if len(others) == 0 {
		return "Acknowledged writes that only missing instances hold are lost to clients."
	}
	return "Acknowledged writes that only " + strings.Join(others, ", ") + " held are lost to clients."
}

func (s session) ask(ctx context.Context, c *mysqlv1.MySQLCluster, r mysqlv1.PromoteRequest) error {
	value, err := json.Marshal(r)
	if err != nil {
		return fmt.Errorf("encode request: %w", err)
	}
	return s.annotate(ctx, c, naming.AnnotationPromote, string(value))
}

// annotate writes an annotation, or takes it away when the value is nil. The UID lets the API server refuse it for another
// cluster that has the name by now.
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

// awaitAnswer waits until the request is carried out or refused, and says on the way what is awaited.
func (s session) awaitAnswer(ctx context.Context, c *mysqlv1.MySQLCluster, r mysqlv1.PromoteRequest, timeout time.Duration) error {
	last, pollsLeft := answer{text: "the operator has not been heard"}, maxEventPolls
	err := s.until(ctx, timeout, func(ctx context.Context) (bool, error) {
		now, err := s.cluster(ctx, c.Name)
		if err != nil {
			return false, err
		}
		events, _ := s.events(ctx, c) // who may not read them hears less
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

// outcome returns nil when the request was carried out, and else what came of it.
func outcome(c *mysqlv1.MySQLCluster, last answer, err error) error {
	switch {
	case wait.Interrupted(err) && last.state == answerOpening:
		return fmt.Errorf("%s That is not withdrawn any more; `kubectl mysql why -n %s %s` tells more", last.text, c.Namespace, c.Name)
	case wait.Interrupted(err):
		return fmt.Errorf("no outcome yet (%s). The request stands; `kubectl mysql why -n %s %s` tells more, and this withdraws it: kubectl annotate -n %s mysqlcluster %s %s-",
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
	// answerOpening is a request that was carried out; the new primary does not accept writes yet.
	answerOpening
	// answerUnexplained is a refusal whose event has not been seen.
	answerUnexplained
	answerRefused
	answerDone
)

// answer is what came of a request so far.
type answer struct {
	state answerState
	text  string
}

// answerTo reads from the cluster and its events what came of a request.
func answerTo(c *mysqlv1.MySQLCluster, events []corev1.Event, r mysqlv1.PromoteRequest) answer {
	ha := haStatus(c)
	switch {
	case ha.Answered != r.ID && requestOf(c).ID != r.ID:
		return answer{answerRefused, "the request was withdrawn, or replaced by another, before its outcome was seen"}
	case ha.Answered != r.ID && ha.Step != "":
		return answer{answerPending, "Step under way: " + stepName(ha) + "."}
	case ha.Answered != r.ID:
		return answer{answerPending, "Waiting for the operator."}
	case ha.Primary == r.Instance:
		return carriedOut(c)
	}
	for _, e := range events {
		if _, why, found := strings.Cut(e.Message, r.ID+": "); found {
			return answer{answerRefused, why + "; the primary is " + ha.Primary}
		}
	}
	return answer{answerUnexplained, "the operator refused or gave it up; the primary is " + ha.Primary}
}

// carriedOut tells how far the instance is that was asked for, and is the primary.
func carriedOut(c *mysqlv1.MySQLCluster) answer {
	ha := haStatus(c)
	switch {
	case !ha.Opened:
		return answer{answerOpening, ha.Primary + " is the primary, and opens when enough others follow it."}
	case condition(c, mysqlv1.ConditionAvailable).Status == metav1.ConditionFalse:
		return answer{answerOpening, ha.Primary + " is the primary, and accepts no writes: `kubectl mysql why` tells more."}
	}
	return answer{answerDone, ha.Primary + " is the primary and accepts writes."}
}
