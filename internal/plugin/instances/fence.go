// SPDX-License-Identifier: Apache-2.0

package instances

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/wait"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/plugin/cli"
)

// fenceOptions are the flags of `fence` and `unfence`.
type fenceOptions struct {
	timeout time.Duration
}

// FenceCommand returns `kubectl mysql fence`.
func FenceCommand(open cli.Opener) *cobra.Command {
	var o fenceOptions
	command := &cobra.Command{
		Use:   "fence NAME INSTANCE",
		Short: "Stop mysqld on one instance until `unfence`",
		Long: `Stop mysqld on one instance and wait until it has stopped. The instance stays fenced, even if its pod is recreated, until
` + "`kubectl mysql unfence`" + `. Its pod keeps running and its data is not changed.

The operator first removes a replica from the in-sync set, or switches over from a primary. If too few other instances
are in sync, the instance keeps running and is stopped as soon as there are enough.`,
		Example: "  kubectl mysql fence my-cluster my-cluster-2",
		RunE:    onInstance(open, o.fence),
	}
	command.Flags().DurationVar(&o.timeout, "timeout", time.Minute, "How long to wait for the instance to stop; 0 returns immediately.")
	return command
}

// UnfenceCommand returns `kubectl mysql unfence`.
func UnfenceCommand(open cli.Opener) *cobra.Command {
	var o fenceOptions
	command := &cobra.Command{
		Use:     "unfence NAME INSTANCE",
		Short:   "Start an instance that was stopped by `fence`",
		Long:    "Start an instance that was stopped by `kubectl mysql fence`, and wait until it is in sync.",
		Example: "  kubectl mysql unfence my-cluster my-cluster-2",
		RunE:    onInstance(open, o.unfence),
	}
	command.Flags().DurationVar(&o.timeout, "timeout", 5*time.Minute, "How long to wait for the instance to be in sync; 0 returns immediately.")
	return command
}

func (o *fenceOptions) fence(ctx context.Context, s cli.Session, c *mysqlv1.MySQLCluster, instance string) error {
	if err := s.Annotate(ctx, c, naming.AnnotationFence(instance), string(c.UID)); err != nil || !s.Waits(o.timeout, "fencing of "+instance) {
		return err
	}
	why, err := o.awaitInstance(ctx, s, c, instance, func(i mysqlv1.InstanceStatus) bool { return i.State == cli.StateFenced })
	if wait.Interrupted(err) {
		return fmt.Errorf("%s has not stopped yet (%s). Run `kubectl mysql why` to see what it is waiting for, or `kubectl mysql unfence -n %s %s %s` to cancel the request",
			instance, why, c.Namespace, c.Name, instance)
	}
	if err != nil {
		return err
	}
	s.Print(instance + " is stopped.")
	return nil
}

func (o *fenceOptions) unfence(ctx context.Context, s cli.Session, c *mysqlv1.MySQLCluster, instance string) error {
	if _, wanted := c.Annotations[naming.AnnotationFence(instance)]; !wanted {
		return errors.New("instance " + instance + " is not fenced; run `kubectl mysql why` to see its state")
	}
	if err := s.Annotate(ctx, c, naming.AnnotationFence(instance), nil); err != nil || !s.Waits(o.timeout, "unfencing of "+instance) {
		return err
	}
	why, err := o.awaitInstance(ctx, s, c, instance, func(i mysqlv1.InstanceStatus) bool { return i.State != cli.StateFenced && i.InSync })
	if wait.Interrupted(err) {
		return fmt.Errorf("%s is unfenced but is not in sync yet (%s); run `kubectl mysql why` for details", instance, why)
	}
	if err != nil {
		return err
	}
	s.Print(instance + " is in sync again.")
	return nil
}

// awaitInstance waits until an instance's status satisfies is, and returns the last reported state. It does not print
// the state from before the request; otherwise `unfence` would start with "fenced by request".
func (o *fenceOptions) awaitInstance(ctx context.Context, s cli.Session, c *mysqlv1.MySQLCluster, instance string, is func(mysqlv1.InstanceStatus) bool) (string, error) {
	shown := "the operator has not reported on it"
	if before, _ := cli.InstanceStatus(c, instance); before.Why != "" {
		shown = before.State + ": " + before.Why
	}
	err := s.Watch(ctx, c, o.timeout, func(_ context.Context, now *mysqlv1.MySQLCluster) (bool, error) {
		i, found := cli.InstanceStatus(now, instance)
		if !found {
			return false, nil
		}
		if text := i.State + ": " + i.Why; i.Why != "" && text != shown {
			s.Progress(instance + ": " + i.Why)
			shown = text
		}
		return is(i), nil
	})
	return shown, err
}
