// SPDX-License-Identifier: Apache-2.0

package liveimport

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"uuid"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/wait"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/plugin/cli"
)

// noTimeout is the limit of a wait that has none. A copy can take days.
const noTimeout = 365 * 24 * time.Hour

// importOptions are the flags of the import command.
type importOptions struct {
	create                         newImport
	watch, follow, verify, wayBack bool
	timeout                        time.Duration
}

// Command returns `kubectl mysql import`.
func Command(open cli.Opener) *cobra.Command {
	var o importOptions
	command := &cobra.Command{
		Use:   "import NAME",
		Short: "Import a running MySQL server into a new cluster, or show the state of the import",
		Long: `Import a running MySQL server into a new cluster, or show the state of the import and the next command to run.

With --host, the command creates the MySQLCluster and waits until the operator has checked the source. --follow then
lets the operator copy, follow and verify it. The source keeps accepting writes until "kubectl mysql cutover".
Interrupting the command does not stop the import.`,
		Example: `  kubectl mysql import my-cluster --host db.example.com --secret legacy --version 8.4.6 --storage 50Gi
  kubectl mysql import my-cluster --follow --watch
  kubectl mysql import my-cluster --way-back > way-back.sql`,
	}
	flags, creation := command.Flags(), o.create.flags()
	command.RunE = func(cmd *cobra.Command, args []string) error {
		if err := checkCreationFlags(creation); err != nil {
			return err
		}
		return open.Run(o.run)(cmd, args)
	}
	flags.AddFlagSet(creation)
	flags.BoolVarP(&o.watch, "watch", "w", false, "Print changes until the import needs you or is done.")
	flags.BoolVar(&o.follow, "follow", false, "Set the phase Follow: copy, follow and verify the source.")
	flags.BoolVar(&o.verify, "verify", false, "Compare every table with the source again, and wait for the result.")
	flags.BoolVar(&o.wayBack, "way-back", false, "Print the SQL that makes the old server replicate from the cluster.")
	flags.DurationVar(&o.timeout, "timeout", 0, "How long to wait with --host, --watch or --verify. The default is no limit.")
	command.MarkFlagsMutuallyExclusive("host", "follow", "verify", "way-back")
	command.MarkFlagsMutuallyExclusive("watch", "way-back")
	return command
}

func (o *importOptions) run(ctx context.Context, s cli.Session, args []string) error {
	if o.create.source.Host != "" {
		return createImport(ctx, s, args[0], *o)
	}
	c, err := s.Cluster(ctx, args[0])
	switch {
	case err != nil:
		return err
	case c.Spec.Import == nil && c.Status.Import == nil:
		return errNoImport(c)
	case o.wayBack:
		return printWayBack(s, c)
	case o.verify:
		return verifyImport(ctx, s, c, o.timeout)
	case o.follow:
		return followSource(ctx, s, c, *o)
	case o.watch:
		return watchImport(ctx, s, c, o.timeout, importNeedsUser)
	}
	s.Print(renderImport(c))
	return nil
}

func errNoImport(c *mysqlv1.MySQLCluster) error {
	return errors.New(c.Name + " has no spec.import; to import a server, give a new name and --host to `kubectl mysql import`")
}

// checkImporting returns an error if the operator would not act on a request about the import.
func checkImporting(c *mysqlv1.MySQLCluster) error {
	switch {
	case isCutoverFinal(c):
		return errors.New(c.Name + " no longer follows its source, and the cutover cannot be undone")
	case c.Spec.Import == nil:
		return errNoImport(c)
	}
	return cli.CheckRequestable(c, naming.Instance(c.Name, 0))
}

func followSource(ctx context.Context, s cli.Session, c *mysqlv1.MySQLCluster, o importOptions) error {
	if err := checkImporting(c); err != nil {
		return err
	}
	if err := setImportPhase(ctx, s, c, mysqlv1.ImportFollow); err != nil {
		return err
	}
	if o.watch {
		return watchImport(ctx, s, c, o.timeout, importNeedsUser)
	}
	s.Print("Set the phase Follow. To see the progress: " + cli.CommandOn(c, "import") + " --watch")
	return nil
}

// setImportPhase sets spec.import.phase. The API server refuses to leave Cutover after the point of no return.
func setImportPhase(ctx context.Context, s cli.Session, c *mysqlv1.MySQLCluster, phase mysqlv1.ImportPhase) error {
	patch := map[string]any{"metadata": map[string]any{"uid": c.UID}, "spec": map[string]any{"import": map[string]any{"phase": phase}}}
	return s.Patch(ctx, c, patch, "set the phase "+string(phase)+" on")
}

func verifyImport(ctx context.Context, s cli.Session, c *mysqlv1.MySQLCluster, timeout time.Duration) error {
	if err := checkImporting(c); err != nil {
		return err
	}
	if c.Status.ImportStep() != mysqlv1.ImportFollowing {
		return fmt.Errorf("tables are compared only in the step Following; see `%s`", cli.CommandOn(c, "import"))
	}
	request := uuid.NewV4().String()
	if err := s.Annotate(ctx, c, naming.AnnotationVerifyImport, request); err != nil {
		return err
	}
	superseded := false
	err := watchImport(ctx, s, c, timeout, func(c *mysqlv1.MySQLCluster) bool {
		superseded = c.Annotations[naming.AnnotationVerifyImport] != request || isCutoverFinal(c)
		return superseded || hasComparisonEnded(c, request)
	})
	if superseded {
		return errors.New("another request or the cutover replaced the comparison before its result was seen")
	}
	return err
}

func hasComparisonEnded(c *mysqlv1.MySQLCluster, request string) bool {
	v, reason := verification(c), importReason(c)
	differs := len(v.Unrepairable()) > 0 && (v.Compared >= v.Tables || reason == mysqlv1.ReasonTablesDiffer)
	// A refused repair stays in the status until the feed has the request.
	outdated := v.Request != request && strings.Contains(cli.Condition(c, mysqlv1.ConditionImported).Message, "cannot be copied again")
	return reason == mysqlv1.ReasonImportStalled && !outdated || v.Request == request && (v.CompletionTime != nil || differs)
}

// importNeedsUser reports whether the import is done or waits for the user. A failed copy is retried automatically.
func importNeedsUser(c *mysqlv1.MySQLCluster) bool {
	return c.Status.ImportStep() == mysqlv1.ImportDone || importProblem(c) != nil || slices.Contains([]mysqlv1.Reason{
		mysqlv1.ReasonSourceChecked, mysqlv1.ReasonReadyForCutover, mysqlv1.ReasonCutoverWaiting,
	}, importReason(c))
}

// importProblem returns an error if the user must fix something.
func importProblem(c *mysqlv1.MySQLCluster) error {
	for _, one := range c.Status.Conditions {
		if one.Reason == string(mysqlv1.ReasonInvalidSpec) && one.ObservedGeneration >= c.Generation && c.Status.Import == nil {
			return errors.New(one.Message)
		}
	}
	reason := importReason(c)
	if v := verification(c); len(v.Unrepairable()) > 0 {
		reason = mysqlv1.ReasonTablesDiffer
	}
	if slices.Contains([]mysqlv1.Reason{
		mysqlv1.ReasonSourceRefused, mysqlv1.ReasonImportStalled, mysqlv1.ReasonTablesDiffer, mysqlv1.ReasonCutoverAborted,
		mysqlv1.ReasonSourceWritten,
	}, reason) {
		return fmt.Errorf("the import into %s needs attention: %s", c.Name, reason)
	}
	return nil
}

// watchImport prints the progress until done is true, and then the report.
func watchImport(ctx context.Context, s cli.Session, c *mysqlv1.MySQLCluster, timeout time.Duration, done func(*mysqlv1.MySQLCluster) bool) error {
	c, err := awaitImport(ctx, s, c, cmp.Or(timeout, noTimeout), done)
	switch {
	case wait.Interrupted(err):
		return fmt.Errorf("stopped waiting, but the import continues; see `%s`", cli.CommandOn(c, "import"))
	case err != nil:
		return err
	}
	s.Print(renderImport(c))
	return importProblem(c)
}

// awaitImport prints the progress until done is true. It returns the latest cluster that it has read, also on an error.
func awaitImport(
	ctx context.Context, s cli.Session, c *mysqlv1.MySQLCluster, timeout time.Duration, done func(*mysqlv1.MySQLCluster) bool,
) (*mysqlv1.MySQLCluster, error) {
	show := s.ProgressPrinter()
	err := s.Watch(ctx, c, timeout, func(_ context.Context, latest *mysqlv1.MySQLCluster) (bool, error) {
		if c = latest; done(c) {
			return true, nil
		}
		show(importProgress(c))
		return false, nil
	})
	return c, err
}
