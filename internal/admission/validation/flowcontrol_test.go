// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"slices"
	"strings"
	"testing"
	"time"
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

func TestBoundAboveTheSwitchoverTimeoutIsWarnedOf(t *testing.T) {
	cluster := valid()
	cluster.Spec.Failover.MaxCatchUpTime = duration(time.Minute)
	if got := Warnings(cluster); !slices.Contains(got, warningCatchUpTime) {
		t.Errorf("warnings = %q, want that of the timeout", got)
	}
	cluster.Spec.Switchover.Timeout = duration(time.Minute)
	if got := Warnings(cluster); slices.Contains(got, warningCatchUpTime) {
		t.Errorf("warnings = %q after the timeout was raised", got)
	}
}
