// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

// restartState is the progress of a restart request.
type restartState int

const (
	// restartPending means that the operator has not answered yet.
	restartPending restartState = iota
	// restartDropped means that the annotation was removed although the pod was not deleted.
	restartDropped
	// restartStarted means that the old pod was deleted.
	restartStarted
	// restartDone means that the new pod is Ready and the instance is in sync, so the next one may be restarted.
	restartDone
)

// awaitRestart waits until the instance is Ready and in sync in a new pod, or the request is refused.
func (s session) awaitRestart(ctx context.Context, c *mysqlv1.MySQLCluster, r mysqlv1.RestartRequest, timeout time.Duration) error {
	last := restartPending
	err := s.until(ctx, timeout, func(ctx context.Context) (bool, error) {
		state, err := s.restartState(ctx, c, r)
		if err != nil {
			return false, err
		}
		last = state
		return state == restartDone || state == restartDropped, nil
	})
	switch {
	case wait.Interrupted(err) && last == restartPending:
		return fmt.Errorf("the operator has not restarted %s yet; check that it is running. "+
			"The request expires five minutes after it was sent; to withdraw it: %s", r.Instance, withdrawRestart(c))
	case wait.Interrupted(err):
		return fmt.Errorf("%s was restarted but is not in sync yet; run `kubectl mysql why` for details", r.Instance)
	case err != nil:
		return err
	case last == restartDropped:
		return errors.New(s.explainDropped(ctx, c, r))
	}
	s.print(r.Instance + " is Ready again and in sync.")
	return nil
}

// restartState reads the cluster before the pod. The operator deletes the pod before it removes the annotation, so in
// this order an executed request never looks dropped.
func (s session) restartState(ctx context.Context, c *mysqlv1.MySQLCluster, r mysqlv1.RestartRequest) (restartState, error) {
	now, err := s.cluster(ctx, c.Name)
	if err != nil {
		return restartPending, err
	}
	var pod corev1.Pod
	err = s.api.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: r.Instance}, &pod)
	if client.IgnoreNotFound(err) != nil {
		return restartPending, fmt.Errorf("read pod %s: %w", r.Instance, err)
	}
	untouched := string(pod.UID) == r.Pod && pod.DeletionTimestamp == nil
	switch {
	case untouched && restartRequestOf(now).ID == r.ID:
		return restartPending, nil
	case untouched:
		return restartDropped, nil
	case isReady(pod) && slices.Contains(members(haStatus(now).InSync), r.Instance):
		return restartDone, nil
	}
	return restartStarted, nil
}

// explainDropped returns the operator's reason for refusing a request. Its event is written after the annotation is
// removed, so this waits briefly for it.
func (s session) explainDropped(ctx context.Context, c *mysqlv1.MySQLCluster, r mysqlv1.RestartRequest) string {
	var cause string
	err := s.until(ctx, maxEventPolls*pollInterval, func(ctx context.Context) (bool, error) {
		events, err := s.events(ctx, c)
		cause = refusalOf(events, r.ID)
		return cause != "", err
	})
	if err != nil {
		return r.Instance + " was not restarted: the request was refused, withdrawn or replaced by another"
	}
	return cause
}
