// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// CheckAnswers rejects a request that the operator would not answer. The operator decides whether to execute it.
func CheckAnswers(c *mysqlv1.MySQLCluster) error {
	switch {
	case c.DeletionTimestamp != nil:
		return errors.New(c.Name + " is being deleted")
	case c.Annotations[naming.AnnotationPaused] == "true":
		return errors.New(c.Name + " is paused, so the operator would not answer; resume it with: kubectl annotate -n " +
			c.Namespace + " mysqlcluster " + c.Name + " " + naming.AnnotationPaused + "-")
	}
	return nil
}

// CheckRequestable is CheckAnswers for a request about a member.
func CheckRequestable(c *mysqlv1.MySQLCluster, instance string) error {
	if err := CheckAnswers(c); err != nil {
		return err
	}
	if naming.IsReadReplica(c.Name, instance) {
		return fmt.Errorf("%s is a read replica, and this command applies only to members", instance)
	}
	return CheckOneOf(c, InstanceNames(c), instance)
}

// SendRequest writes a request as JSON to the annotation key.
func (s Session) SendRequest(ctx context.Context, c *mysqlv1.MySQLCluster, key string, request any) error {
	value, err := json.Marshal(request)
	if err != nil {
		return fmt.Errorf("encode request: %w", err)
	}
	return s.Annotate(ctx, c, key, string(value))
}

// Waits reports whether a command waits for the result of its request. If not, it prints what was requested.
func (s Session) Waits(timeout time.Duration, requested string) bool {
	if timeout == 0 {
		s.Print("Requested " + requested + ".")
	}
	return timeout != 0
}

// Annotate sets an annotation, or removes it if value is nil.
func (s Session) Annotate(ctx context.Context, c *mysqlv1.MySQLCluster, key string, value any) error {
	patch := map[string]any{"metadata": map[string]any{"uid": c.UID, "annotations": map[string]any{key: value}}}
	return s.Patch(ctx, c, patch, "write request to")
}

// Patch sends a merge patch; action begins the message of an error. The patch must have the cluster's UID, which makes
// the API server reject it if the cluster has been replaced by another with the same name.
func (s Session) Patch(ctx context.Context, c *mysqlv1.MySQLCluster, patch map[string]any, action string) error {
	text, err := json.Marshal(patch)
	if err != nil {
		return fmt.Errorf("encode request: %w", err)
	}
	if err := s.API.Patch(ctx, c.DeepCopy(), client.RawPatch(types.MergePatchType, text)); err != nil {
		return fmt.Errorf("%s MySQLCluster %s: %w", action, c.Name, err)
	}
	return nil
}

// PromoteRequestOf returns the promote request in the annotation. A request copied from another object is ignored.
func PromoteRequestOf(c *mysqlv1.MySQLCluster) mysqlv1.PromoteRequest {
	var r mysqlv1.PromoteRequest
	if err := json.Unmarshal([]byte(c.Annotations[naming.AnnotationPromote]), &r); err != nil || r.Object != string(c.UID) {
		return mysqlv1.PromoteRequest{}
	}
	return r
}

// RestartRequestOf returns the restart request in the annotation. A request copied from another object is ignored.
func RestartRequestOf(c *mysqlv1.MySQLCluster) mysqlv1.RestartRequest {
	var r mysqlv1.RestartRequest
	if err := json.Unmarshal([]byte(c.Annotations[naming.AnnotationRestart]), &r); err != nil || r.Object != string(c.UID) {
		return mysqlv1.RestartRequest{}
	}
	return r
}

// PendingRestart returns the restart request in the annotation, unless it has expired.
func PendingRestart(c *mysqlv1.MySQLCluster, now time.Time) mysqlv1.RestartRequest {
	r := RestartRequestOf(c)
	if (rollout.Request{Age: now.Sub(r.Time.Time)}).Expired() {
		return mysqlv1.RestartRequest{}
	}
	return r
}
