// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"errors"
	"maps"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

// Dynamic variables, CPU and memory change under load without a restart and without a switchover.
func TestOnlineChanges(t *testing.T) {
	c := rolloutCluster(t, "two_instances", time.Second)
	before := serverProcesses(t, c)
	update := func(reason mysqlv1.Reason, change func(*mysqlv1.MySQLClusterSpec)) {
		t.Helper()
		if recreated := followRollout(t, c, reason, func() { changeSpec(t, c, change) }); len(recreated) > 0 {
			t.Fatalf("new pods: %v", recreated)
		}
	}
	resizeTo := func(cpu, memory string) func(*mysqlv1.MySQLClusterSpec) {
		return func(s *mysqlv1.MySQLClusterSpec) {
			s.MySQL.Config = nil
			s.Resources.Requests[corev1.ResourceCPU] = *resourceQuantity(t, cpu)
			s.Resources.Limits[corev1.ResourceMemory] = *resourceQuantity(t, memory)
		}
	}
	application(t, c).report(t, func(*framework.Load) {
		update(mysqlv1.ReasonAllUpToDate, withVariable("wait_timeout", "777"))
		expectVariable(t, c, "GLOBAL.wait_timeout", "777")

		update(mysqlv1.ReasonRolledBack, withVariable("sql_mode", "NO_SUCH_MODE"))
		condition := meta.FindStatusCondition(read(t, c).Status.Conditions, string(mysqlv1.ConditionUpToDate))
		if !strings.Contains(condition.Message, "can't be set to the value of 'NO_SUCH_MODE'") {
			t.Errorf("%q does not quote mysqld", condition.Message)
		}
		mustLocal(t, c.Namespace, c.Status.HA.Primary, "SET GLOBAL wait_timeout = 888")
		awaitDriftEvent(t, c)
		expectVariable(t, c, "GLOBAL.wait_timeout", "777")

		update(mysqlv1.ReasonAllUpToDate, resizeTo("60m", "1Gi"))
		expectVariable(t, c, "GLOBAL.wait_timeout", "28800")
		expectVariable(t, c, "innodb_buffer_pool_size", "201326592")
		expectMemoryLimit(t, c, "1Gi")

		update(mysqlv1.ReasonAllUpToDate, resizeTo("50m", "896Mi"))
		expectVariable(t, c, "innodb_buffer_pool_size", "134217728")
		expectMemoryLimit(t, c, "896Mi")
	}, "-pause", thinkTime)
	if after := serverProcesses(t, c); !maps.Equal(before, after) {
		t.Errorf("the mysqld processes were %v and are %v", before, after)
	}
	if now := read(t, c).Status.HA; now.Epoch != c.Status.HA.Epoch {
		t.Errorf("the primary changed: %+v", now)
	}
}

func serverProcesses(t *testing.T, c *mysqlv1.MySQLCluster) map[string]string {
	t.Helper()
	out := map[string]string{}
	for _, instance := range c.Status.Instances {
		identity, err := processIdentityOf(t.Context(), c, instance.Name)
		must(t, err)
		out[instance.Name] = identity
	}
	return out
}

func expectMemoryLimit(t *testing.T, c *mysqlv1.MySQLCluster, want string) {
	t.Helper()
	list, err := pods(t.Context(), c)
	must(t, err)
	for _, instance := range c.Status.Instances {
		if got := list[instance.Name].Status.ContainerStatuses[0].Resources.Limits.Memory().String(); got != want {
			t.Errorf("the memory limit of %s is %s, want %s", instance.Name, got, want)
		}
	}
}

func awaitDriftEvent(t *testing.T, c *mysqlv1.MySQLCluster) {
	t.Helper()
	eventually(t, time.Minute, func() error {
		list := &corev1.EventList{}
		err := env.List(t.Context(), list, client.InNamespace(c.Namespace), client.MatchingFields{"reason": "DriftReverted"})
		if err == nil && (len(list.Items) != 1 || !strings.Contains(list.Items[0].Message, "wait_timeout")) {
			err = errors.New("there is not exactly one DriftReverted event, for wait_timeout")
		}
		return err
	})
}
