// SPDX-License-Identifier: Apache-2.0

package verify

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"
	"uuid"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
	"github.com/keelson-dev/mysql-operator/internal/plugin/cli"
)

// maxName is the length of MySQL's names.
const maxName = 64

type options struct {
	table   string
	timeout time.Duration
}

// Command returns `kubectl mysql verify`.
func Command(open cli.Opener) *cobra.Command {
	var o options
	command := &cobra.Command{
		Use:   "verify NAME",
		Short: "Compare the replicas with the primary",
		Long: `Compare the rows, definitions and accounts of every replica with the primary's now, and show the progress.

Unlike the pass in the background, this reads at full speed, which takes up to one CPU on each instance. The command
fails if a replica differs, or could not be compared completely. A replica that differs stops serving reads, and is
re-cloned at once if another one agrees with the primary. Interrupting the command does not stop the comparison; to slow
that down, remove the annotation ` + naming.AnnotationVerify + `.`,
		Example: `  kubectl mysql verify my-cluster
  kubectl mysql verify my-cluster --table shop.orders`,
		PreRunE: func(command *cobra.Command, _ []string) error {
			if o.table == "" && command.Flags().Changed("table") {
				return errors.New("--table is empty; give DATABASE.TABLE, or omit it to compare everything")
			}
			return nil
		},
		RunE: open.OnCluster(o.run),
	}
	command.Flags().StringVar(&o.table, "table", "", "Compare only DATABASE.TABLE. Put a name that has a dot in backticks.")
	command.Flags().DurationVar(&o.timeout, "timeout", 24*time.Hour, "How long to wait for the result; 0 returns immediately.")
	return command
}

func statusOf(c *mysqlv1.MySQLCluster) mysqlv1.VerificationStatus {
	return ptr.Deref(c.Status.Verification, mysqlv1.VerificationStatus{})
}

func (o *options) request(c *mysqlv1.MySQLCluster) (mysqlv1.VerifyRequest, error) {
	r := mysqlv1.VerifyRequest{ID: uuid.NewV4().String(), Object: string(c.UID)}
	if o.table != "" {
		parts := cli.SplitName(o.table)
		if len(parts) != 2 || slices.ContainsFunc(parts, func(name string) bool { return utf8.RuneCountInString(name) > maxName }) {
			return r, fmt.Errorf("--table %q is not DATABASE.TABLE; put a name that has a dot in backticks", o.table)
		}
		if r.Database, r.Table = parts[0], parts[1]; slices.Contains([]string{"mysql", "sys", "information_schema", "performance_schema"}, strings.ToLower(r.Database)) {
			return r, fmt.Errorf("each instance has its own rows in the database %s; omit --table to compare the accounts", r.Database)
		}
	}
	switch {
	case !cli.HAStatus(c).Bootstrapped:
		return r, errors.New(c.Name + " is still starting; wait until it is Ready")
	case len(c.Status.Instances)+len(c.Status.ReadReplicas) < 2 && cli.Condition(c, mysqlv1.ConditionReplicasVerified).Reason == "":
		return r, errors.New(c.Name + " has no replica to compare with its primary")
	case c.Status.ScalingStep().Hibernates():
		return r, errors.New(c.Name + " is hibernated; wake it first")
	case cli.HAStatus(c).Following && c.Spec.Sites == nil:
		return r, errors.New(c.Name + " is importing its data; its replicas are compared after the cutover")
	}
	return r, cli.CheckAnswers(c)
}

func (o *options) run(ctx context.Context, s cli.Session, c *mysqlv1.MySQLCluster, _ []string) error {
	r, err := o.request(c)
	if err != nil {
		return err
	}
	if err := s.SendRequest(ctx, c, naming.AnnotationVerify, r); err != nil || !s.Waits(o.timeout, "a comparison") {
		return err
	}
	// A repair can end before the comparison does.
	known, show, latest := statusOf(c).Differences, s.ProgressPrinter(), c
	err = s.Watch(ctx, c, o.timeout, func(_ context.Context, now *mysqlv1.MySQLCluster) (bool, error) {
		latest = now
		if statusOf(now).Answered == r.ID || isReplaced(now, r) {
			return isSettled(now), nil
		}
		show(progress(now, c, r))
		return false, nil
	})
	switch {
	case ctx.Err() != nil:
		return fmt.Errorf("interrupted, but the comparison continues; see its result with `%s`", cli.CommandOn(c, "status"))
	case err != nil:
		return fmt.Errorf("stopped waiting, but the comparison continues; see its result with `%s`: %w", cli.CommandOn(c, "status"), err)
	case statusOf(latest).Answered != r.ID:
		return errors.New("the request was removed, or replaced by another one")
	}
	return report(s, latest, r, known)
}

func isReplaced(c *mysqlv1.MySQLCluster, r mysqlv1.VerifyRequest) bool {
	var current mysqlv1.VerifyRequest
	return json.Unmarshal([]byte(c.Annotations[naming.AnnotationVerify]), &current) != nil || current.ID != r.ID
}

// isSettled reports whether the condition agrees with the differences, which are written first.
func isSettled(c *mysqlv1.MySQLCluster) bool {
	return (cli.Condition(c, mysqlv1.ConditionReplicasVerified).Status == metav1.ConditionFalse) == (len(c.Status.Differences()) > 0)
}

// progress omits the percentage while it is that of the pass in the background, which a request begins again. It
// names the problems of the instances, because one that lags is postponed.
func progress(c, requested *mysqlv1.MySQLCluster, r mysqlv1.VerifyRequest) (message, stage string) {
	if available := cli.Condition(c, mysqlv1.ConditionAvailable); available.Status != metav1.ConditionTrue {
		return "Waiting for the primary: " + cli.TerminalText(available.Message), ""
	}
	message = "Comparing"
	if percent := statusOf(c).Percent; percent != nil && r.Table == "" && !ptr.Equal(percent, statusOf(requested).Percent) {
		message += fmt.Sprintf(": %d%%", *percent)
	}
	for _, i := range c.Status.Instances {
		if i.Why != "" {
			message += "; " + i.Name + ": " + cli.TerminalText(i.Why)
		}
	}
	return message, "comparing"
}

// report prints the result. before are the differences at the time of the request.
func report(s cli.Session, c *mysqlv1.MySQLCluster, r mysqlv1.VerifyRequest, before []mysqlv1.ReplicaDifference) error {
	status, scope, prefix := statusOf(c), "rows, definitions and accounts", ""
	if r.Table != "" {
		prefix = "table " + identifier.Quote(r.Database, r.Table) + ":"
		scope = "definition and rows of " + cli.TerminalText(identifier.Quote(r.Database, r.Table))
	}
	rows := [][]string{{"REPLICA", "DIFFERENCE"}}
	for _, d := range status.Differences {
		isOld := d.EndTime != nil && slices.ContainsFunc(before, func(b mysqlv1.ReplicaDifference) bool { return b.MemberStatus == d.MemberStatus })
		for _, object := range d.Objects {
			if !isOld && strings.HasPrefix(object, prefix) {
				rows = append(rows, []string{d.Name, cli.TerminalText(object)})
			}
		}
	}
	switch condition := cli.Condition(c, mysqlv1.ConditionReplicasVerified); {
	case len(rows) > 1 && condition.Status == metav1.ConditionFalse:
		s.Print(cli.Table(rows))
		return errors.New(cli.TerminalText(condition.Message))
	case len(rows) > 1:
		s.Print(cli.Table(rows))
		return errors.New("a replica differed during the comparison, and no longer does; run the command again")
	case status.Incomplete != "":
		return errors.New("the comparison is incomplete: " + cli.TerminalText(status.Incomplete))
	}
	s.Print("Every replica has the primary's " + scope + ".")
	return nil
}

// StatusRows returns the line of the status command about the comparison.
func StatusRows(c *mysqlv1.MySQLCluster) [][]string {
	condition, status := cli.Condition(c, mysqlv1.ConditionReplicasVerified), statusOf(c)
	if condition.Reason == "" {
		return nil
	}
	var last, running, other string
	if status.VerifiedTime != nil {
		last = "replicas last equal to the primary at " + cli.Timestamp(status.VerifiedTime)
	}
	if status.Percent != nil {
		running = fmt.Sprintf("a pass is at %d%%", *status.Percent)
	}
	switch condition.Status {
	case metav1.ConditionUnknown:
		other = cli.TerminalText(condition.Message)
	case metav1.ConditionFalse:
		other = "a replica differs"
	case metav1.ConditionTrue:
	}
	return [][]string{{"Verified:", cli.JoinPresent("; ", other, last, running)}}
}
