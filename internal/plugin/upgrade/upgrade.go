// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"
	"uuid"

	"github.com/spf13/cobra"
	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rehearsal"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
	"github.com/keelson-dev/mysql-operator/internal/plugin/cli"
)

type options struct {
	to      string
	check   bool
	timeout time.Duration
}

// Command returns `kubectl mysql upgrade`.
func Command(open cli.Opener) *cobra.Command {
	var o options
	command := &cobra.Command{
		Use:   "upgrade NAME",
		Short: "Rehearse or start an upgrade of MySQL",
		Long: `Set spec.version, which starts a rolling update.

With --check, change nothing, and rehearse the upgrade instead: restore a copy, and run the statements of the last seven
days on it before and after its upgrade. The command then fails if a statement gets an error, returns another result or
reads more rows. Interrupting it does not stop the rehearsal; to stop that, remove the annotation ` + naming.AnnotationRehearse + `.`,
		Example: `  kubectl mysql upgrade my-cluster --to 9.7.4 --check
  kubectl mysql upgrade my-cluster --to 9.7.4`,
		PreRunE: func(command *cobra.Command, _ []string) error {
			if o.check && !command.Flags().Changed("to") {
				return nil
			}
			if _, err := version.ParseMySQL(o.to); err != nil {
				return errors.New("--to needs a full version, such as 9.7.4")
			}
			return nil
		},
		RunE: open.OnCluster(func(ctx context.Context, s cli.Session, c *mysqlv1.MySQLCluster, _ []string) error {
			if o.check {
				return o.rehearse(ctx, s, c)
			}
			return o.setVersion(ctx, s, c)
		}),
	}
	command.Flags().StringVar(&o.to, "to", "", "The MySQL version. With --check, the default is that of an upgrade that is waiting.")
	command.Flags().BoolVar(&o.check, "check", false, "Only rehearse the upgrade on a copy.")
	command.Flags().DurationVar(&o.timeout, "timeout", rehearsal.Timeout, "How long --check waits for the report; 0 returns immediately.")
	return command
}

// setVersion leaves it to the API server to refuse a change.
func (o *options) setVersion(ctx context.Context, s cli.Session, c *mysqlv1.MySQLCluster) error {
	if c.Spec.Image != "" {
		return fmt.Errorf("%s has spec.image, which decides the version; change that field instead", c.Name)
	}
	done := "spec.version of " + c.Name + " is already " + o.to + "."
	if c.Spec.Version != o.to {
		patch := map[string]any{"metadata": map[string]any{"uid": c.UID}, "spec": map[string]any{"version": o.to}}
		if err := s.Patch(ctx, c, patch, "set the version of"); err != nil {
			return err
		}
		done = "Set spec.version of " + c.Name + " to " + o.to + ". If a manifest defines the cluster, change it there too."
	}
	s.Print(done + "\nFollow the update, and any finding that holds it, with: " + cli.CommandOn(c, "status"))
	return nil
}

func (o *options) checkRehearsal(c *mysqlv1.MySQLCluster) error {
	if series := c.Status.WayBack().Series; series != "" && strings.HasPrefix(o.to, series+".") {
		return fmt.Errorf("a return to MySQL %s is not rehearsed; to take the way back, omit --check", series)
	}
	if _, err := rehearsal.PlanOf(c, o.to); err != nil {
		return fmt.Errorf("cannot rehearse an upgrade of %s: %w", c.Name, err)
	}
	return cli.CheckAnswers(c)
}

func (o *options) rehearse(ctx context.Context, s cli.Session, c *mysqlv1.MySQLCluster) error {
	if err := o.checkRehearsal(c); err != nil {
		return err
	}
	r := mysqlv1.RehearseRequest{ID: uuid.NewV4().String(), Object: string(c.UID), Version: o.to}
	if err := s.SendRequest(ctx, c, naming.AnnotationRehearse, r); err != nil || !s.Waits(o.timeout, "a rehearsal") {
		return err
	}
	var status mysqlv1.RehearsalStatus
	show := s.ProgressPrinter()
	err := s.Watch(ctx, c, o.timeout, func(_ context.Context, now *mysqlv1.MySQLCluster) (bool, error) {
		if status = ptr.Deref(now.Status.Rehearsal, mysqlv1.RehearsalStatus{}); status.Request != r.ID {
			return rehearsal.RequestOf(now).ID != r.ID, nil
		}
		if status.Active() {
			show("Rehearsing: "+cli.TerminalText(cmp.Or(status.Message, rehearsal.Starting)), "")
		}
		return !status.Active() || status.Automatic, nil
	})
	switch {
	case err != nil:
		return fmt.Errorf("stopped waiting, but the rehearsal continues; see its report with `%s`: %w", cli.CommandOn(c, "status"), err)
	case status.Request != r.ID || status.Automatic:
		return errors.New("the request was removed, or replaced by another one or by the rehearsal of the upgrade in the spec")
	}
	return printReport(s, status)
}
