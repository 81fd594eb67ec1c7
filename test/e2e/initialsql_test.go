// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"errors"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

// A cluster and a database are Ready only when their initial SQL has run.
func TestInitialSQLRunsBeforeReady(t *testing.T) {
	c := manifest(t, namespace(t), "one_instance")
	named := metav1.ObjectMeta{Namespace: c.Namespace, Name: "shop"}
	c.Spec.InitialSQL = &mysqlv1.InitialSQL{ConfigMapRef: &mysqlv1.ObjectReference{Name: named.Name}}
	database := &mysqlv1.MySQLDatabase{ObjectMeta: named, Spec: mysqlv1.MySQLDatabaseSpec{
		MySQLClusterRef: mysqlv1.ClusterReference{Name: c.Name}, InitialSQL: c.Spec.InitialSQL.DeepCopy(),
	}}
	must(t, errors.Join(env.Create(t.Context(), c), env.Create(t.Context(), database)))
	becomes(t, c, 5*time.Minute, state{mysqlv1.ConditionReady, metav1.ConditionFalse, mysqlv1.ReasonInitialSQLSourceInvalid})

	must(t, env.Create(t.Context(), &corev1.ConfigMap{ObjectMeta: named, Data: map[string]string{
		"1.sql": "CREATE TABLE t (id INT PRIMARY KEY); CREATE VIEW v AS SELECT id FROM t;",
		"2.sql": "INSERT INTO t VALUES (42);",
	}}))
	ready(t, c, 2*time.Minute)
	awaitSQLObject(t, database, &database.Status.SQLObjectStatus)
	if got := mustLocal(t, c.Namespace, c.Name+"-0", "SELECT id FROM app.v JOIN shop.v USING (id)"); got != "42" {
		t.Errorf("the databases have %q, want 42", got)
	}
}
