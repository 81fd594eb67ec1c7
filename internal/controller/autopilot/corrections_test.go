// SPDX-License-Identifier: Apache-2.0

package autopilot_test

import (
	"encoding/json"
	"testing"

	"github.com/google/go-cmp/cmp"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/revision"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

func (e *env) expectConfig(instance string, want map[string]string) {
	e.t.Helper()
	var got mycnf.Settings
	e.must(json.Unmarshal([]byte(e.settings[instance].GetSettings()), &got))
	if diff := cmp.Diff(want, got.Config); diff != "" {
		e.t.Errorf("settings of %s (-want +got):\n%s", instance, diff)
	}
}

// The pods of the test have no volume for /tmp, so their whole pool is in memory.
func correctedAt512Mi() map[string]string {
	return map[string]string{
		"temptable_max_ram": "1G", "temptable_max_mmap": "0", "parser_max_mem_size": "128M", "max_connections": "100", "table_definition_cache": "640",
		"innodb_buffer_pool_size": "32M",
	}
}

func TestCorrectionsReachOnlyEarlierManagersAndOnlyOnce(t *testing.T) {
	e := newEnv(t, `{"mode":"Off"}`)
	e.managers = map[string]string{primary: "0.5.0", replica: "0.6.0"}
	e.expectSteps("db-0 mysqld 0Mi")
	e.expectConfig(primary, correctedAt512Mi())
	clear(e.settings)
	e.expectSteps()
	e.expectNoWrites()
}

func TestCorrectionsDoNotApplyAPendingUpdate(t *testing.T) {
	e := newEnv(t, `{"mode":"Off"}`)
	e.managers = map[string]string{primary: "0.5.0", replica: "0.5.0"}
	running := revision.Of(e.cluster())
	e.patch(`{"spec":{"updateStrategy":{"mode":"Manual"},"mysql":{"config":{"wait_timeout":"5"}}}}`)
	e.setStatus(func(s *mysqlv1.MySQLClusterStatus) {
		s.Rollout = &mysqlv1.RolloutStatus{Revisions: []mysqlv1.RevisionStatus{running.Status()}}
	})
	updated := e.pod(replica)
	updated.Annotations[naming.AnnotationApplying] = revision.Of(e.cluster()).Name
	e.must(e.api.Update(t.Context(), updated))

	e.expectSteps("db-0 mysqld 0Mi")
	e.expectConfig(primary, correctedAt512Mi())
}
