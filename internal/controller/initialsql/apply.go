// SPDX-License-Identifier: Apache-2.0

package initialsql

import (
	"context"
	"fmt"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/operation"
	"github.com/keelson-dev/mysql-operator/internal/controller/sqlobject"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
)

// Target is an object with spec.initialSQL.
type Target struct {
	Object     client.Object
	Spec       *mysqlv1.InitialSQL
	Conditions []metav1.Condition
	// Cluster may be in another namespace than Object.
	Cluster  *mysqlv1.MySQLCluster
	Database string
}

// Apply starts the initial SQL if it is due, without waiting for it. It returns the condition InitialSQLApplied, and
// the events for its change.
func Apply(ctx context.Context, d sqlobject.Dependencies, t Target) (kube.Condition, []events.Event) {
	next, stored := t.ask(ctx, d), findCondition(t.Conditions)
	switch {
	case stored == nil:
	case stored.Reason == string(next.Reason):
		return next, nil
	case next.Reason == mysqlv1.ReasonInitialSQLPending && t.isResult(stored): // an outage does not change a result
		next.Status, next.Reason, next.Message = stored.Status, mysqlv1.Reason(stored.Reason), stored.Message
		return next, nil
	}
	return next, map[mysqlv1.Reason][]events.Event{
		mysqlv1.ReasonInitialSQLCompleted: {events.InitialSQLCompleted()},
		mysqlv1.ReasonInitialSQLSkipped:   {events.InitialSQLSkipped()},
		mysqlv1.ReasonInitialSQLFailed:    {events.InitialSQLFailed(next.Message)},
	}[next.Reason]
}

func findCondition(list []metav1.Condition) *metav1.Condition {
	return meta.FindStatusCondition(list, string(mysqlv1.ConditionInitialSQLApplied))
}

func (t Target) isResult(c *metav1.Condition) bool {
	return c.Status == metav1.ConditionTrue ||
		c.Reason == string(mysqlv1.ReasonInitialSQLFailed) && c.ObservedGeneration == t.Object.GetGeneration()
}

// ask reads the files only when a run is due, so that they may be deleted afterwards.
func (t Target) ask(ctx context.Context, d sqlobject.Dependencies) kube.Condition {
	if t.Cluster.Annotations[naming.AnnotationPaused] == "true" {
		return pending("the cluster is paused")
	}
	if cause := operation.WaitForPrimary(operation.AccountChange, t.Cluster); cause != "" {
		return pending(cause)
	}
	ha := t.Cluster.Status.HA
	primary, err := d.Instances.InitialSQL(instances.Key{Namespace: t.Cluster.Namespace, Cluster: t.Cluster.Name, Instance: ha.Primary})
	if err != nil {
		return t.explain(err)
	}
	ctx, cancel := context.WithTimeout(ctx, sqlobject.RequestTimeout)
	defer cancel()
	request := &wire.InitialSQLRequest{
		Term:     &wire.PrimaryTerm{ClusterUid: ha.ClusterUID, Epoch: ha.Epoch},
		Database: t.Database, ObjectUid: string(t.Object.GetUID()), Attempt: max(t.Spec.Attempt, 1),
	}
	reply, err := primary.Apply(ctx, request)
	if reply.GetState() == wire.InitialSQLState_INITIAL_SQL_STATE_DUE {
		if cause := operation.WaitForPrimary(operation.InitialSQL, t.Cluster); cause != "" {
			return pending(cause)
		}
		if request.Files, err = readFiles(ctx, d.Uncached, t.Object.GetNamespace(), t.Spec); err != nil {
			return notApplied(mysqlv1.ReasonInitialSQLSourceInvalid, "spec.initialSQL: "+err.Error())
		}
		reply, err = primary.Apply(ctx, request)
	}
	if err != nil {
		return t.explain(err)
	}
	return t.describe(reply)
}

func (t Target) describe(reply *wire.InitialSQLReply) kube.Condition {
	switch reply.GetState() {
	case wire.InitialSQLState_INITIAL_SQL_STATE_RUNNING:
		return notApplied(mysqlv1.ReasonInitialSQLRunning, "the primary is running the initial SQL")
	case wire.InitialSQLState_INITIAL_SQL_STATE_COMPLETED:
		return applied(mysqlv1.ReasonInitialSQLCompleted, "all files have run")
	case wire.InitialSQLState_INITIAL_SQL_STATE_SKIPPED:
		return applied(mysqlv1.ReasonInitialSQLSkipped, "no file was run, because "+t.Database+" was not an empty database")
	case wire.InitialSQLState_INITIAL_SQL_STATE_FAILED:
		retry := fmt.Sprintf("To retry, empty the database %s and set spec.initialSQL.attempt to %d", t.Database, reply.GetAttempt()+1)
		if t.Spec.Attempt > reply.GetAttempt() {
			retry = fmt.Sprintf("Attempt %d starts when the database %s exists and is empty", t.Spec.Attempt, t.Database)
		}
		return notApplied(mysqlv1.ReasonInitialSQLFailed, reply.GetFailure()+". "+retry+". To keep the database as it is, remove spec.initialSQL")
	case wire.InitialSQLState_INITIAL_SQL_STATE_UNSPECIFIED, wire.InitialSQLState_INITIAL_SQL_STATE_DUE:
	}
	return pending("the primary has not started it")
}

func (t Target) explain(err error) kube.Condition {
	rpc := status.Convert(err)
	if rpc.Code() == codes.FailedPrecondition || rpc.Code() == codes.InvalidArgument {
		return pending(rpc.Message())
	}
	return pending("the primary does not respond") // the text of a transport error changes with each attempt
}

func pending(cause string) kube.Condition {
	return notApplied(mysqlv1.ReasonInitialSQLPending, "the initial SQL has no result yet: "+cause)
}

func applied(reason mysqlv1.Reason, message string) kube.Condition {
	return kube.Condition{Type: mysqlv1.ConditionInitialSQLApplied, Status: metav1.ConditionTrue, Reason: reason, Message: message}
}

func notApplied(reason mysqlv1.Reason, message string) kube.Condition {
	return kube.Condition{Type: mysqlv1.ConditionInitialSQLApplied, Status: metav1.ConditionFalse, Reason: reason, Message: message}
}
