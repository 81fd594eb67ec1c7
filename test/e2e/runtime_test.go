// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

func TestBinlogsDoNotFillVolumeAndFullVolumeIsReported(t *testing.T) {
	c := manifest(t, namespace(t), "one_instance")
	if env.StorageClass != "" {
		c.Spec.Storage.StorageClassName = &env.StorageClass
	}
	must(t, env.Create(t.Context(), c))
	primary := ready(t, c, 5*time.Minute).Status.Primary
	run := func(statements string) { mustLocal(t, c.Namespace, primary, statements) }
	run("CREATE DATABASE churn; CREATE TABLE churn.t (id INT PRIMARY KEY, n INT, body LONGBLOB); " +
		"INSERT INTO churn.t VALUES (1, 0, REPEAT('x', 6 << 20))")
	for range 10 { // 1.2 GiB of binlog on a volume of 1 GiB
		run(strings.Repeat("UPDATE churn.t SET n = n + 1;", 10))
	}
	becomes(t, c, time.Minute, state{mysqlv1.ConditionDegraded, metav1.ConditionFalse, ""})

	// Without closed binlogs, the instance cannot free any space.
	run("FLUSH LOCAL BINARY LOGS; PURGE BINARY LOGS BEFORE NOW() + INTERVAL 1 DAY")
	end := disk(t, c, primary, "fill", "empty")
	becomes(t, c, time.Minute, state{mysqlv1.ConditionAvailable, metav1.ConditionFalse, mysqlv1.ReasonInstanceHangs})
	end()
	ready(t, c, 2*time.Minute)
}

func TestPodsStopSoonAfterNamespaceIsDeleted(t *testing.T) {
	c := create(t, namespace(t), "two_instances")
	ready(t, c, 5*time.Minute)
	begin := time.Now()
	must(t, env.Delete(t.Context(), &corev1.Namespace{Name: c.Namespace}))
	eventually(t, time.Minute, func() error {
		left, err := pods(t.Context(), c)
		if err == nil && len(left) > 0 {
			err = fmt.Errorf("%d pods are left", len(left))
		}
		return err
	})
	took(t, "the pods were gone", begin, 30*time.Second)
	// The namespace controller may wait for half of the pods' grace period before it looks again.
	eventually(t, 4*time.Minute, func() error {
		err := env.Get(t.Context(), client.ObjectKey{Name: c.Namespace}, &corev1.Namespace{})
		if err == nil {
			return fmt.Errorf("namespace %s still exists", c.Namespace)
		}
		return client.IgnoreNotFound(err)
	})
	t.Logf("the namespace was gone after %s", time.Since(begin))
}
