// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/wait"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// stateFenced is the state of a fenced instance in the status.
const stateFenced = "Fenced"

func fenceCommand(open opener) *cobra.Command {
	var timeout time.Duration
	command := &cobra.Command{
		Use:   "fence NAME INSTANCE",
		Short: "Stop mysqld on one instance until `unfence`",
		Long: `Stop mysqld on one instance and wait until it has stopped. The instance stays fenced, even if its pod is recreated, until
` + "`kubectl mysql unfence`" + `. Its pod keeps running and its data is not changed.

The operator first removes a replica from the in-sync set, or switches over from a primary. If too few other instances
are in sync, the instance keeps running and is stopped as soon as there are enough.`,
		Example:           "  kubectl mysql fence my-cluster my-cluster-2",
		Args:              cobra.ExactArgs(2),
		ValidArgsFunction: complete(open, true),
		RunE: onCluster(open, func(ctx context.Context, s session, cluster *mysqlv1.MySQLCluster, args []string) error {
			return s.fence(ctx, cluster, args[0], timeout)
		}),
	}
	command.Flags().DurationVar(&timeout, "timeout", time.Minute, "How long to wait for the instance to stop; 0 returns immediately.")
	return command
}

func unfenceCommand(open opener) *cobra.Command {
	var timeout time.Duration
	command := &cobra.Command{
		Use:               "unfence NAME INSTANCE",
		Short:             "Start an instance that was stopped by `fence`",
		Long:              "Start an instance that was stopped by `kubectl mysql fence`, and wait until it is in sync.",
		Example:           "  kubectl mysql unfence my-cluster my-cluster-2",
		Args:              cobra.ExactArgs(2),
		ValidArgsFunction: complete(open, true),
		RunE: onCluster(open, func(ctx context.Context, s session, cluster *mysqlv1.MySQLCluster, args []string) error {
			return s.unfence(ctx, cluster, args[0], timeout)
		}),
	}
	command.Flags().DurationVar(&timeout, "timeout", 5*time.Minute, "How long to wait for the instance to be in sync; 0 returns immediately.")
	return command
}

func (s session) fence(ctx context.Context, c *mysqlv1.MySQLCluster, instance string, timeout time.Duration) error {
	if err := checkRequestable(c, instance); err != nil {
		return err
	}
	if err := s.annotate(ctx, c, naming.AnnotationFence(instance), string(c.UID)); err != nil {
		return err
	}
	if timeout == 0 {
		s.print("Requested fencing of " + instance + ".")
		return nil
	}
	why, err := s.awaitInstance(ctx, c, instance, timeout, func(i mysqlv1.InstanceStatus) bool { return i.State == stateFenced })
	if wait.Interrupted(err) {
		return fmt.Errorf("%s has not stopped yet (%s). Run `kubectl mysql why` to see what it is waiting for, or `kubectl mysql unfence -n %s %s %s` to cancel the request",
			instance, why, c.Namespace, c.Name, instance)
	}
	if err != nil {
		return err
	}
	s.print(instance + " is stopped.")
	return nil
}

func (s session) unfence(ctx context.Context, c *mysqlv1.MySQLCluster, instance string, timeout time.Duration) error {
	if err := checkRequestable(c, instance); err != nil {
		return err
	}
	if _, wanted := c.Annotations[naming.AnnotationFence(instance)]; !wanted {
		return errors.New("instance " + instance + " is not fenced; run `kubectl mysql why` to see its state")
	}
	if err := s.annotate(ctx, c, naming.AnnotationFence(instance), nil); err != nil {
		return err
	}
	if timeout == 0 {
		s.print("Requested unfencing of " + instance + ".")
		return nil
	}
	why, err := s.awaitInstance(ctx, c, instance, timeout, func(i mysqlv1.InstanceStatus) bool { return i.State != stateFenced && i.InSync })
	if wait.Interrupted(err) {
		return fmt.Errorf("%s is unfenced but is not in sync yet (%s); run `kubectl mysql why` for details", instance, why)
	}
	if err != nil {
		return err
	}
	s.print(instance + " is in sync again.")
	return nil
}

// awaitInstance waits until an instance's status satisfies is, and returns the last reported state. It does not print
// the state from before the request; otherwise `unfence` would start with "fenced by request".
func (s session) awaitInstance(ctx context.Context, c *mysqlv1.MySQLCluster, instance string, timeout time.Duration, is func(mysqlv1.InstanceStatus) bool) (string, error) {
	shown := "the operator has not reported on it"
	if before, _ := instanceStatus(c, instance); before.Why != "" {
		shown = before.State + ": " + before.Why
	}
	err := s.until(ctx, timeout, func(ctx context.Context) (bool, error) {
		now, err := s.cluster(ctx, c.Name)
		if err != nil {
			return false, err
		}
		i, found := instanceStatus(now, instance)
		if !found {
			return false, nil
		}
		if text := i.State + ": " + i.Why; i.Why != "" && text != shown {
			s.progress(instance + ": " + i.Why)
			shown = text
		}
		return is(i), nil
	})
	return shown, err
}

func instanceStatus(c *mysqlv1.MySQLCluster, name string) (i mysqlv1.InstanceStatus, found bool) {
	at := slices.IndexFunc(c.Status.Instances, func(i mysqlv1.InstanceStatus) bool { return i.Name == name })
	if at < 0 {
		return i, false
	}
	return c.Status.Instances[at], true
}
