// SPDX-License-Identifier: Apache-2.0

package mysqldatabase

import (
	"context"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/controller/initialsql"
	"github.com/keelson-dev/mysql-operator/internal/controller/sqlobject"
	"github.com/keelson-dev/mysql-operator/internal/kube"
)

// withInitialSQL adds spec.initialSQL to the kind.
type withInitialSQL struct {
	kind
	shared sqlobject.Dependencies
}

// Describe implements sqlobject.Kind. The condition shows that MySQL has accepted the database, so deletion drops it
// even if its initial SQL never succeeded.
func (k withInitialSQL) Describe(d *mysqlv1.MySQLDatabase) sqlobject.Description {
	description := k.kind.Describe(d)
	if meta.FindStatusCondition(d.Status.Conditions, string(mysqlv1.ConditionInitialSQLApplied)) != nil {
		description.Managed = true
	}
	return description
}

// Apply implements sqlobject.Kind. The files run only after the primary has accepted the database as this object's.
func (k withInitialSQL) Apply(ctx context.Context, d *mysqlv1.MySQLDatabase, primary sqlobject.Primary, claim func() error) ([]string, error) {
	changes, err := k.kind.Apply(ctx, d, primary, claim)
	if err != nil {
		return changes, err
	}
	if d.Spec.InitialSQL == nil {
		meta.RemoveStatusCondition(&d.Status.Conditions, string(mysqlv1.ConditionInitialSQLApplied))
		return changes, nil
	}
	next, events := initialsql.Apply(ctx, k.shared, initialsql.Target{
		Object: d, Spec: d.Spec.InitialSQL, Conditions: d.Status.Conditions, Cluster: primary.Cluster, Database: nameOf(d),
	})
	d.Status.Conditions = kube.SetCondition(d.Status.Conditions, next, d.Generation, k.shared.Clock.Now())
	k.shared.Events.Publish(d, events)
	if next.Status != metav1.ConditionTrue {
		return changes, &sqlobject.NotReadyError{Reason: next.Reason, Message: next.Message}
	}
	return changes, nil
}
