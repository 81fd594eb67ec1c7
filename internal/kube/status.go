// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	metav1ac "k8s.io/client-go/applyconfigurations/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	mysqlv1ac "github.com/keelson-dev/mysql-operator/api/v1/applyconfiguration/api/v1"
)

// DefaultOwner lets the API server name the field manager after the client's user agent.
const DefaultOwner client.FieldOwner = ""

// StoreStatus writes the status of updated, a changed copy of read, and fills updated with the stored object. It
// writes nothing if the two are equal.
//
// It is a compare-and-swap: it fails with a conflict if the object has changed since it was read, so that no step is
// stored that was decided from an outdated spec or status. MySQLUsers and MySQLDatabases are the exception. Their
// status records what has already been done in MySQL, which a conflict would lose.
func StoreStatus[T client.Object](ctx context.Context, c client.StatusClient, owner client.FieldOwner, read, updated T) (err error) {
	if equality.Semantic.DeepEqual(read, updated) {
		return nil
	}
	switch any(read).(type) {
	case *mysqlv1.MySQLCluster: // many controllers share this status, and each sends only its changes
		err = c.Status().Patch(ctx, updated, client.MergeFromWithOptions(read, client.MergeFromWithOptimisticLock{}), owner)
	case *mysqlv1.MySQLUser, *mysqlv1.MySQLDatabase:
		err = c.Status().Patch(ctx, updated, client.MergeFrom(read), owner)
	default:
		err = c.Status().Update(ctx, updated, owner)
	}
	if err != nil {
		return fmt.Errorf("store the status of %s: %w", read.GetName(), err)
	}
	return nil
}

// OwnConditions returns a copy of the conditions with the types that a controller reports. If it wrote another, it
// would become an owner of it, and that condition could no longer be removed.
func OwnConditions(all []metav1.Condition, own ...mysqlv1.ConditionType) []metav1.Condition {
	return slices.DeleteFunc(slices.Clone(all), func(c metav1.Condition) bool {
		return !slices.Contains(own, mysqlv1.ConditionType(c.Type))
	})
}

// StatusReport writes what a controller has observed of a cluster. It uses server-side apply, which cannot conflict, so
// it must not be used to store a decision.
type StatusReport struct {
	Client client.StatusClient
	Owner  client.FieldOwner
}

// Write also removes what the owner reported before and now omits.
func (r StatusReport) Write(ctx context.Context, cluster *mysqlv1.MySQLCluster, status *mysqlv1ac.MySQLClusterStatusApplyConfiguration, conditions []metav1.Condition) error {
	for _, c := range conditions {
		status.WithConditions(metav1ac.Condition().
			WithType(c.Type).WithStatus(c.Status).WithObservedGeneration(c.ObservedGeneration).
			WithLastTransitionTime(c.LastTransitionTime).WithReason(c.Reason).WithMessage(c.Message))
	}
	want := mysqlv1ac.MySQLCluster(cluster.Name, cluster.Namespace).WithUID(cluster.UID).WithStatus(status)
	if err := r.Client.Status().Apply(ctx, want, r.Owner, client.ForceOwnership); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("report the status of %s: %w", cluster.Name, err)
	}
	return nil
}

// WriteCondition is Write for an owner of one condition, if next differs from stored. Nil removes the condition.
func (r StatusReport) WriteCondition(ctx context.Context, cluster *mysqlv1.MySQLCluster, stored, next *metav1.Condition) error {
	if equality.Semantic.DeepEqual(stored, next) {
		return nil
	}
	var conditions []metav1.Condition
	if next != nil {
		conditions = append(conditions, *next)
	}
	return r.Write(ctx, cluster, mysqlv1ac.MySQLClusterStatus(), conditions)
}
