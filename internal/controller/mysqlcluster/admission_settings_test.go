// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import "testing"

func TestOwnedKeyIsAdmittedOnlyWithTheOperatorsValue(t *testing.T) {
	c, namespace := server.Client(t), server.Namespace(t)
	cluster := plain(namespace)
	cluster.Spec.MySQL.Config = map[string]string{
		"max-connections": "500", "skip-name-resolve": "ON", "skip_name_resolve": "1", "binlog_format": "row",
		"gtid_mode": "ON", "rpl_semi_sync_source_wait_point": "AFTER_SYNC", "lower_case_table_names": "1",
	}
	if err := c.Create(t.Context(), cluster); err != nil {
		t.Errorf("the API server refuses pasted settings: %v", err)
	}
	for key, value := range map[string]string{"binlog_format": "MIXED", "skip_name_resolve": "OFF", "skip_log_bin": "ON"} {
		cluster := plain(namespace)
		config(key, value)(cluster)
		mustRefuse(t, c.Create(t.Context(), cluster), `["`+key+`"]: mysql.config has a key that the operator owns`)
	}
}

func TestSettingsOfInitializationAreImmutableWithoutTheWebhook(t *testing.T) {
	c := server.Client(t)
	cluster := plain(server.Namespace(t))
	if err := c.Create(t.Context(), cluster); err != nil {
		t.Fatal(err)
	}
	for key, value := range map[string]string{"lower-case-table-names": "1", "innodb_page_size": "8K"} {
		changed := cluster.DeepCopy()
		config(key, value)(changed)
		mustRefuse(t, c.Update(t.Context(), changed), "cannot be changed after the cluster is created")
	}
	cluster.Spec.MySQL.Config = map[string]string{"lower_case_table_names": "0", "innodb-page-size": "16384"}
	if err := c.Update(t.Context(), cluster); err != nil {
		t.Errorf("the API server refuses the server's defaults: %v", err)
	}
}
