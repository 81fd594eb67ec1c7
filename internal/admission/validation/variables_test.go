// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"fmt"
	"strings"
	"testing"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

func withVariable(release, image, key, value string) *mysqlv1.MySQLCluster {
	c := valid()
	c.Spec.Version, c.Spec.Image, c.Spec.MySQL.Config = release, image, map[string]string{key: value}
	return c
}

func TestVariablesAreCheckedAtAdmission(t *testing.T) {
	const custom = "example.com/percona:9.7.4"
	for name, c := range map[string]struct {
		cluster          *mysqlv1.MySQLCluster
		refusal, warning string
	}{
		"removed":                 {withVariable("9.7.4", "", "default_authentication_plugin", "x"), "9.7 no longer has the variable default_authentication_plugin", ""},
		"removed, later patch":    {withVariable("9.7.99", "", "expire_logs_days", "7"), "use binlog_expire_logs_seconds", ""},
		"not removed yet":         {withVariable("8.4.2", "", "innodb_log_file_size", "1G"), "", ""},
		"not an option":           {withVariable("9.7.4", "", "time_zone", "+01:00"), "use default_time_zone", ""},
		"misspelled":              {withVariable("9.7.4", "", "max_conections", "9"), "no variable max_conections; remove it, or use max_connections", ""},
		"unknown, later patch":    {withVariable("9.7.99", "", "new_feature", "ON"), "", "new_feature is not a known variable"},
		"unknown, custom image":   {withVariable("9.7.4", custom, "userstat", "ON"), "", "userstat is not a known variable"},
		"of a plugin":             {withVariable("9.7.4", "", "connection_control_min_connection_delay", "2000"), "", ""},
		"of a component":          {withVariable("9.7.4", "", "validate_password.length", "12"), "", ""},
		"table encryption":        {withVariable("9.7.4", "", "default_table_encryption", "ON"), "needs a MySQL keyring", ""},
		"no table encryption":     {withVariable("9.7.4", "", "default_table_encryption", "off"), "", ""},
		"redo log encryption":     {withVariable("8.4.2", custom, "innodb-redo-log-encrypt", "1"), "a StorageClass that encrypts", ""},
		"keyring plugin":          {withVariable("8.4.2", "", "keyring_file_data", "/k"), "needs a MySQL keyring", ""},
		"build option":            {withVariable("9.7.4", "", "innodb_numa_interleave", "OFF"), "is built without innodb_numa_interleave", ""},
		"build option, own image": {withVariable("9.7.4", custom, "innodb_numa_interleave", "ON"), "", "unless this image has it"},
		"pool above the limit":    {withVariable("9.7.4", "", keyBufferPool, "2G"), "does not fit into the memory limit of 1Gi", "set at least 4352Mi"},
		"pool close to the limit": {withVariable("9.7.4", "", keyBufferPool, "896M"), "", "set at least 2"},
		"pool that fits":          {withVariable("9.7.4", "", keyBufferPool, "192M"), "", ""},
	} {
		t.Run(name, func(t *testing.T) {
			errs := ValidateCreate(c.cluster)
			if (len(errs) == 0) != (c.refusal == "") || !strings.Contains(fmt.Sprint(errs), c.refusal) {
				t.Errorf("errors = %v, want %q", errs, c.refusal)
			}
			warnings := Warnings(c.cluster)
			if (len(warnings) == 0) != (c.warning == "") || !strings.Contains(fmt.Sprint(warnings), c.warning) {
				t.Errorf("warnings = %v, want %q", warnings, c.warning)
			}
		})
	}
}

func TestStoredClusterWithImpossibleVariablesStaysEditable(t *testing.T) {
	stored := withVariable("9.7.4", "", "default_authentication_plugin", "mysql_native_password")
	stored.Spec.MySQL.Config[keyBufferPool] = "2G"
	stored.Spec.MySQL.MyCnf = "default_table_encryption = ON\ninnodb_numa_interleave = ON"
	if errs := Validate(stored); len(errs) > 0 {
		t.Errorf("the stored cluster would not be reconciled: %v", errs)
	}
	edited := stored.DeepCopy()
	edited.Spec.Replicas = new(int32(5))
	if errs := ValidateUpdate(stored, edited); len(errs) > 0 {
		t.Errorf("an unrelated edit is refused: %v", errs)
	}
	edited.Spec.MySQL.Config["query_cache_size"] = "0"
	if errs := ValidateUpdate(stored, edited); len(errs) != 1 || errs[0].Field != "spec.mysql.config[query_cache_size]" {
		t.Errorf("errors = %v, want one for the added variable", errs)
	}
}

func TestVariablesInOptionFileAreChecked(t *testing.T) {
	c := valid()
	c.Spec.MySQL.MyCnf = "[mysqld]\nloose-query-cache-type = 0\nquery-cache-size = 0\nskip-local-infile\n"
	errs := ValidateCreate(c)
	if len(errs) != 1 || errs[0].Field != "spec.mysql.myCnf" || !strings.Contains(errs[0].Detail, "query_cache_size") {
		t.Errorf("errors = %v, want one for query_cache_size", errs)
	}
}

func TestPrefixesDoNotHideAMissingKeyring(t *testing.T) {
	for line, refused := range map[string]bool{
		"loose-innodb-undo-log-encrypt": true, "enable-default-table-encryption": true, "loose-keyring-migration-host = x": true,
		"skip-innodb-undo-log-encrypt": false, "loose-keyring-file-data = /k": false, "loose-innodb-numa-interleave": false,
	} {
		c := valid()
		c.Spec.MySQL.MyCnf = line
		if errs := ValidateCreate(c); (len(errs) > 0) != refused {
			t.Errorf("%s: errors = %v", line, errs)
		}
	}
}
