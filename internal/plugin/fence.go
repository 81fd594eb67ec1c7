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
	"github.com/keelson-dev/mysql-operator/internal/naming"
)

// stateFenced is the state that the operator reports of an instance that was stopped.
const stateFenced = "Fenced"

func fenceCommand(open opener) *cobra.Command {
	var timeout time.Duration
	command := &cobra.Command{
		Use:   "fence NAME INSTANCE",
		Short: "Stop one instance until `unfence`",
		Long: `Stop the mysqld of one instance, and wait until it is stopped. It stays so, also when its pod is made anew, until
` + "`kubectl mysql unfence`" + `. Its pod runs, and its data stays as it is.

The operator first sees to it that nobody counts on the instance: a replica leaves the in-sync set, and a primary is replaced.
While too few others could go on without it, it goes on too, and is stopped as soon as there are enough.`,
		Example:           "  kubectl mysql fence my-cluster my-cluster-2",
		Args:              cobra.ExactArgs(2),
		ValidArgsFunction: complete(open, true),
		RunE: onCluster(open, func(ctx context.Context, s session, cluster *mysqlv1.MySQLCluster, args []string) error {
			return s.fence(ctx, cluster, args[0], timeout)
		}),
	}
	command.Flags().DurationVar(&timeout, "timeout", time.Minute, "How long to wait until it is stopped; 0: not at all.")
	return command
}

func unfenceCommand(open opener) *cobra.Command {
	var timeout time.Duration
	command := &cobra.Command{
		Use:               "unfence NAME INSTANCE",
		Short:             "Let an instance run again that was stopped by `fence`",
		Long:              "Let an instance run again that was stopped by `kubectl mysql fence`, and wait until it is in sync.",
		Example:           "  kubectl mysql unfence my-cluster my-cluster-2",
		Args:              cobra.ExactArgs(2),
		ValidArgsFunction: complete(open, true),
		RunE: onCluster(open, func(ctx context.Context, s session, cluster *mysqlv1.MySQLCluster, args []string) error {
			return s.unfence(ctx, cluster, args[0], timeout)
		}),
	}
	command.Flags().DurationVar(&timeout, "timeout", 5*time.Minute, "How long to wait until it is in sync; 0: not at all.")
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
		s.print("Asked the operator to stop " + instance + ".")
		return nil
	}
	why, err := s.awaitInstance(ctx, c, instance, timeout, func(i mysqlv1.InstanceStatus) bool { return i.State == stateFenced })
	if wait.Interrupted(err) {
		return fmt.Errorf("%s is not stopped yet (%s). `kubectl mysql why` tells what it waits for; `kubectl mysql unfence -n %s %s %s` takes the wish back",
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
		return errors.New("nobody wants " + instance + " stopped; `kubectl mysql why` tells how it is")
	}
	if err := s.annotate(ctx, c, naming.AnnotationFence(instance), nil); err != nil {
		return err
	}
	if timeout == 0 {
		s.print("Asked the operator to let " + instance + " run.")
		return nil
	}
	why, err := s.awaitInstance(ctx, c, instance, timeout, func(i mysqlv1.InstanceStatus) bool { return i.State != stateFenced && i.InSync })
	if wait.Interrupted(err) {
		return fmt.Errorf("%s may run, and is not in sync yet (%s); `kubectl mysql why` tells more", instance, why)
	}
	if err != nil {
		return err
	}
	s.print(instance + " is in sync again.")
	return nil
}

// awaitInstance waits until the operator reports of an instance what is wanted, and returns what it last said of it. What it had said before the request is
// not told: `unfence` began with "is fenced, because a person wants it so".
func (s session) awaitInstance(ctx context.Context, c *mysqlv1.MySQLCluster, instance string, timeout time.Duration, is func(mysqlv1.InstanceStatus) bool) (string, error) {
	shown := "the operator has said nothing of it"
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
