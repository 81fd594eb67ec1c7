// SPDX-License-Identifier: Apache-2.0

package status

import (
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube"
)

// WithInitialSQL keeps a cluster from being Ready before its initial SQL has run. Otherwise `kubectl wait` would let an
// application start without its tables.
func WithInitialSQL(list []kube.Condition, cluster *mysqlv1.MySQLCluster) []kube.Condition {
	ready := slices.IndexFunc(list, func(c kube.Condition) bool { return c.Type == mysqlv1.ConditionReady && isTrue(c) })
	if cluster.Spec.InitialSQL == nil || ready < 0 {
		return list
	}
	list = slices.Clone(list)
	switch c := meta.FindStatusCondition(cluster.Status.Conditions, string(mysqlv1.ConditionInitialSQLApplied)); {
	case c == nil:
		list[ready] = no(mysqlv1.ConditionReady, mysqlv1.ReasonInitialSQLPending, "the initial SQL has no result yet")
	case c.Status != metav1.ConditionTrue:
		list[ready] = no(mysqlv1.ConditionReady, mysqlv1.Reason(c.Reason), c.Message)
	}
	return list
}

// awaitsInitialSQL reports whether the initial SQL is expected to finish without user action.
func awaitsInitialSQL(c kube.Condition) bool {
	return c.Reason == mysqlv1.ReasonInitialSQLPending || c.Reason == mysqlv1.ReasonInitialSQLRunning
}
