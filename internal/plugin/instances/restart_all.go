// SPDX-License-Identifier: Apache-2.0

package instances

import (
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/plugin/cli"
)

// restartAll requests a rolling restart and follows it.
func restartAll(ctx context.Context, s cli.Session, c *mysqlv1.MySQLCluster, o restartOptions) error {
	if err := checkRestartAll(c, o, s.Clock.Now()); err != nil {
		return err
	}
	request := mysqlv1.RestartRequest{All: true, Retry: o.retry}
	if err := sendRestart(ctx, s, c, &request, rollingConsequence(c)); err != nil || !s.Waits(o.timeout, "a rolling restart of "+c.Name) {
		return err
	}
	return awaitRestartAll(ctx, s, c, request, o.timeout)
}

// checkRestartAll returns an error if the operator would not answer the request. The operator checks the rest.
func checkRestartAll(c *mysqlv1.MySQLCluster, o restartOptions, now time.Time) error {
	if err := cli.CheckRequestable(c, naming.Instance(c.Name, 0)); err != nil {
		return err
	}
	switch {
	case c.Status.Rollout == nil:
		return errors.New("the operator has not reconciled " + c.Name + " yet; check that it is running")
	case o.retry && c.Status.Rollout.FailedRevision == "":
		return errors.New("no change of " + c.Name + " has been rolled back, so there is nothing to retry")
	case cli.PendingRestart(c, now).ID != "":
		return errors.New("another restart request is pending. To withdraw it: " + withdrawRestart(c))
	}
	return nil
}

// rollingConsequence describes the effect of a rolling restart on clients.
func rollingConsequence(c *mysqlv1.MySQLCluster) string {
	switch n := len(cli.InstanceNames(c)); {
	case n == 1:
		return "The only instance is unavailable while it restarts."
	case n <= requiredCopies(c) && !cli.IsFollowing(c):
		return "Writes block while each instance restarts, because every instance must hold each write."
	}
	return "The replicas restart one at a time, and the primary after a switchover, which disconnects its clients."
}

// awaitRestartAll prints the steps of a rolling restart until it has ended or needs the user.
func awaitRestartAll(ctx context.Context, s cli.Session, c *mysqlv1.MySQLCluster, r mysqlv1.RestartRequest, timeout time.Duration) error {
	var last mysqlv1.RolloutStatus
	err := s.Watch(ctx, c, timeout, func(_ context.Context, now *mysqlv1.MySQLCluster) (bool, error) {
		status := ptr.Deref(now.Status.Rollout, mysqlv1.RolloutStatus{})
		if status.RestartRequest != r.ID {
			return cli.RestartRequestOf(now).ID != r.ID, nil
		}
		if status.WaitingFor != "" && status.Message != last.Message {
			s.Progress(status.Message)
		}
		last = status
		return !status.Requested || needsUser(status), nil
	})
	accepted := last.RestartRequest == r.ID
	switch {
	case wait.Interrupted(err) && !accepted:
		return errors.New("the operator has not answered yet. The request expires five minutes after it was sent; to withdraw it: " +
			withdrawRestart(c))
	case wait.Interrupted(err):
		return fmt.Errorf("stopped waiting, but the restart continues; follow it with `kubectl mysql status -n %s %s`", c.Namespace, c.Name)
	case err != nil:
		return err
	case !accepted:
		r.Instance = c.Name
		return errors.New(explainDropped(ctx, s, c, r))
	}
	return reportRestartAll(s, last)
}

func needsUser(status mysqlv1.RolloutStatus) bool {
	return status.Stalled || status.Phase == mysqlv1.RolloutPreflightFailed || status.WaitingFor == mysqlv1.WaitingForPromotion
}

// reportRestartAll prints or returns the result. A rollback ends the request while it is still in progress.
func reportRestartAll(s cli.Session, status mysqlv1.RolloutStatus) error {
	switch {
	case status.Requested:
		return errors.New("the restart cannot continue yet: " + status.Message)
	case status.OperatorUpgrade != nil && status.OperatorUpgrade.Failure != "":
		return errors.New("the restart failed, and the instances return to the previous instance manager: " + status.OperatorUpgrade.Failure)
	case status.Phase == mysqlv1.RolloutComplete:
		s.Print("All instances are restarted, Ready and in sync.")
	case status.Phase == mysqlv1.RolloutRolledBack:
		return fmt.Errorf("the instances run revision %s, because the spec was rolled back: %s", status.LastGoodRevision, status.Failure)
	default:
		return errors.New("the change is being rolled back: " + status.Failure)
	}
	return nil
}
