// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"slices"
	"strings"
	"testing"
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

func TestCommitDelaySettingsConflictOnlyWithABound(t *testing.T) {
	for name, set := range map[string]func(*spec){
		"config": func(s *spec) { s.MySQL.Config = map[string]string{"binlog_group_commit_sync_delay": "0"} },
		"myCnf":  func(s *spec) { s.MySQL.MyCnf = "[mysqld]\nloose-binlog-group-commit-sync-no-delay-count = 5" },
	} {
		t.Run(name, func(t *testing.T) {
			cluster := valid()
			set(&cluster.Spec)
			if errs := ValidateCreate(cluster); len(errs) > 0 {
				t.Fatalf("refused without a bound: %v", errs)
			}
			cluster.Spec.Failover.MaxCatchUpTime = duration(2 * time.Second)
			if errs := ValidateCreate(cluster); len(errs) != 1 || !strings.Contains(errs[0].Detail, "remove one of them") {
				t.Errorf("errors = %v, want the conflict", errs)
			}
			if errs := Validate(cluster); len(errs) > 0 {
				t.Errorf("a spec that was stored without the webhook stops the operator: %v", errs)
			}
		})
	}
}

func TestBoundIsComparedWithTheOtherLimits(t *testing.T) {
	for name, test := range map[string]struct {
		change func(*spec)
		want   []string
	}{
		"defaults":        {func(*spec) {}, []string{warningCatchUpTime, warningCatchUpLag}},
		"longer timeout":  {func(s *spec) { s.Switchover.Timeout = duration(time.Minute) }, []string{warningCatchUpLag}},
		"longer lag":      {func(s *spec) { s.Replication.MaxLag = duration(time.Minute) }, []string{warningCatchUpTime}},
		"single instance": {func(s *spec) { s.Replicas = new(int32(1)) }, []string{warningCatchUpAlone}},
		"router": {func(s *spec) {
			s.Router, s.Switchover.Timeout, s.Failover.MaxCatchUpTime = &mysqlv1.RouterSpec{}, duration(time.Second), duration(2*time.Second)
		}, []string{warningRoutedTimeout}},
	} {
		cluster := valid()
		cluster.Spec.Failover.MaxCatchUpTime = duration(time.Minute)
		test.change(&cluster.Spec)
		got := slices.DeleteFunc(Warnings(cluster), func(w string) bool {
			return !strings.HasPrefix(w, "spec.failover") && !strings.HasPrefix(w, "spec.switchover")
		})
		if !slices.Equal(got, test.want) {
			t.Errorf("%s: warnings = %q, want %q", name, got, test.want)
		}
	}
}
