// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/uuid"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// restartAll requests a rolling restart and follows it.
func (s session) restartAll(ctx context.Context, c *mysqlv1.MySQLCluster, o restartOptions) error {
	if err := checkRestartAll(c, o, s.Clock.Now()); err != nil {
		return err
	}
	if watched, known := s.metric(ctx, c.Namespace, haStatus(c).Primary, watchedMetric); known && watched == 0 {
		return fmt.Errorf("no operator is connected to this cluster: start the operator first; see kubectl -n %s get pods",
			naming.OperatorNamespace)
	}
	s.progress(rollingConsequence(c))
	request := mysqlv1.RestartRequest{
		ID: string(uuid.NewUUID()), Object: string(c.UID), All: true, Retry: o.retry, Time: metav1.NewTime(s.Clock.Now()),
	}
	if err := s.sendRequest(ctx, c, naming.AnnotationRestart, request); err != nil {
		return err
	}
	if o.timeout == 0 {
		s.print("Requested a rolling restart of " + c.Name + ".")
		return nil
	}
	return s.awaitRestartAll(ctx, c, request, o.timeout)
}

// checkRestartAll returns an error if the operator would not answer the request. The operator checks the rest.
func checkRestartAll(c *mysqlv1.MySQLCluster, o restartOptions, now time.Time) error {
	if err := checkRequestable(c, naming.Instance(c.Name, 0)); err != nil {
		return err
	}
	switch {
	case c.Status.Rollout == nil:
		return errors.New("the operator has not reconciled " + c.Name + " yet; check that it is running")
	case o.retry && c.Status.Rollout.FailedRevision == "":
		return errors.New("no change of " + c.Name + " has been rolled back, so there is nothing to retry")
	case pendingRestart(c, now).ID != "":
		return errors.New("another restart request is pending. To withdraw it: " + withdrawRestart(c))
	}
	return nil
}

// rollingConsequence describes the effect of a rolling restart on clients.
func rollingConsequence(c *mysqlv1.MySQLCluster) string {
	switch n := len(instanceNames(c)); {
	case n == 1:
		return "The only instance is unavailable while it restarts."
	case n <= requiredCopies(c) && !isFollowing(c):
		return "Writes block while each instance restarts, because every instance must hold each write."
	}
	return "The replicas restart one at a time, and the primary after a switchover, which disconnects its clients."
}

// awaitRestartAll prints the steps of a rolling restart until it has ended or needs the user.
func (s session) awaitRestartAll(ctx context.Context, c *mysqlv1.MySQLCluster, r mysqlv1.RestartRequest, timeout time.Duration) error {
	var last mysqlv1.RolloutStatus
	err := s.until(ctx, timeout, func(ctx context.Context) (bool, error) {
		now, err := s.cluster(ctx, c.Name)
		if err != nil {
			return false, err
		}
		status := ptr.Deref(now.Status.Rollout, mysqlv1.RolloutStatus{})
		if status.RestartRequest != r.ID {
			return restartRequestOf(now).ID != r.ID, nil
		}
		if status.WaitingFor != "" && status.Message != last.Message {
			s.progress(status.Message)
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
		return errors.New(s.explainDropped(ctx, c, r))
	}
	return s.reportRestartAll(last)
}

func needsUser(status mysqlv1.RolloutStatus) bool {
	return status.Stalled || status.Phase == mysqlv1.RolloutPreflightFailed || status.WaitingFor == mysqlv1.WaitingForPromotion
}

// reportRestartAll prints or returns the result. A rollback ends the request while it is still in progress.
func (s session) reportRestartAll(status mysqlv1.RolloutStatus) error {
	switch {
	case status.Requested:
		return errors.New("the restart cannot continue yet: " + status.Message)
	case status.OperatorUpgrade != nil && status.OperatorUpgrade.Failure != "":
		return errors.New("the restart failed, and the instances return to the previous instance manager: " + status.OperatorUpgrade.Failure)
	case status.Phase == mysqlv1.RolloutComplete:
		s.print("All instances are restarted, Ready and in sync.")
	case status.Phase == mysqlv1.RolloutRolledBack:
		return fmt.Errorf("the instances run revision %s, because the spec was rolled back: %s", status.LastGoodRevision, status.Failure)
	default:
		return errors.New("the change is being rolled back: " + status.Failure)
	}
	return nil
}

// rolloutRows returns the lines of `kubectl mysql status` about an update that has not completed.
func rolloutRows(c *mysqlv1.MySQLCluster) [][]string {
	r := c.Status.Rollout
	if r == nil || r.Phase == "" || r.Phase == mysqlv1.RolloutComplete {
		return nil
	}
	if r.Phase == mysqlv1.RolloutRolledBack {
		return [][]string{{"Update:", fmt.Sprintf("revision %s was rolled back to %s", r.FailedRevision, r.LastGoodRevision)}}
	}
	goal, total := r.Revision, len(instanceNames(c))
	if r.FailedRevision != "" {
		goal = r.LastGoodRevision
	}
	// Only instances with a pod are pending, so an empty list does not show that all are done.
	text := fmt.Sprintf("%s, to revision %s", r.Phase, goal)
	if pending := r.PendingInstances; len(pending) > 0 {
		text = fmt.Sprintf("%s, %d of %d instances done, to revision %s; remaining: %s",
			r.Phase, max(0, total-len(pending)), total, goal, strings.Join(pending, ", "))
	}
	rows := [][]string{{"Update:", text}}
	if data := c.Status.MySQL; data != nil && c.Spec.Version != "" && data.Version != c.Spec.Version {
		rows = append(rows, []string{"MySQL:", data.Version + " on the primary, " + c.Spec.Version + " requested"})
	}
	return rows
}
