// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"strings"
	"testing"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/revision"
)

func withSettings(myCnf string, pairs ...string) *mysqlv1.MySQLCluster {
	c := valid()
	c.Spec.MySQL = mysqlv1.MySQLSpec{MyCnf: myCnf, Config: map[string]string{}}
	for i := 0; i < len(pairs); i += 2 {
		c.Spec.MySQL.Config[pairs[i]] = pairs[i+1]
	}
	return c
}

func TestPastedSettingsAreAccepted(t *testing.T) {
	c := withSettings("[mysqld]\nlong-query-time = 0.5\nslow_query_log\ndefault-time-zone = europe/berlin\nloose-no-such = 1",
		"max-connections", "500", "skip-name-resolve", "ON", "binlog_format", "ROW", "lower_case_table_names", "1")
	if errs := ValidateCreate(c); len(errs) > 0 {
		t.Errorf("ValidateCreate() = %v, want nothing", errs)
	}
}

func TestSettingErrorsNameTheirOrigin(t *testing.T) {
	for want, c := range map[string]*mysqlv1.MySQLCluster{
		`spec.mysql.myCnf: Invalid value: "sync-binlog": line 2: the operator owns`: withSettings("[mysqld]\nsync-binlog=0"),
		"line 1: wait_timeout is set twice":                                         withSettings("wait-timeout=1", "wait_timeout", "2"),
		"[wait_timeout]: Invalid value: \"2\": wait_timeout is set twice":           withSettings("", "wait_timeout", "2", "wait-timeout", "1"),
		`unknown time zone "Berlin"`:                                                withSettings("", "default_time_zone", "Berlin"),
		`unknown time zone "+25:00"`:                                                withSettings("", "default_time_zone", "+25:00"),
		"lower_case_table_names must be 0 or 1":                                     withSettings("", "lower_case_table_names", "2"),
		"innodb_page_size must be 4K":                                               withSettings("innodb_page_size=5k"),
	} {
		if errs := ValidateCreate(c); len(errs) != 1 || !strings.Contains(errs[0].Error(), want) {
			t.Errorf("ValidateCreate() = %v, want one error with %q", errs, want)
		}
	}
}

func TestSettingsOfInitializationAreImmutable(t *testing.T) {
	old := withSettings("", "lower_case_table_names", "1")
	if errs := ValidateUpdate(old, withSettings("lower-case-table-names=1\ninnodb_page_size=16k")); len(errs) > 0 {
		t.Errorf("ValidateUpdate() = %v for another spelling of the same values", errs)
	}
	for want, updated := range map[string]*mysqlv1.MySQLCluster{
		"stored in the data":                 withSettings(""),
		"innodb_page_size cannot be changed": withSettings("innodb_page_size=8k", "lower_case_table_names", "1"),
	} {
		if errs := ValidateUpdate(old, updated); len(errs) != 1 || !strings.Contains(errs[0].Error(), want) {
			t.Errorf("ValidateUpdate() = %v, want one error with %q", errs, want)
		}
	}
}

func TestStoredChangeOfInitializationSettingsCanBeReverted(t *testing.T) {
	running, changed := withSettings("lower_case_table_names=1"), withSettings("lower_case_table_names=0")
	good := revision.Of(running)
	changed.Status.Rollout = &mysqlv1.RolloutStatus{LastGoodRevision: good.Name, Revisions: []mysqlv1.RevisionStatus{good.Status()}}
	if errs := ValidateUpdate(changed, running); len(errs) > 0 {
		t.Errorf("ValidateUpdate() = %v for a return to the running value", errs)
	}
}
