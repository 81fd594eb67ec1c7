// SPDX-License-Identifier: Apache-2.0

package mycnf

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestRestartKeys(t *testing.T) {
	from := map[string]string{"back_log": "70", "innodb_read_io_threads": "2", "max_connections": "200", "wait_timeout": "60"}
	to := map[string]string{
		"back_log": "70", "max_connections": "300", "loose_sql_mode": "", "tls_version": "TLSv1.3", "audit_log_policy": "ALL",
		"event_scheduler": "OFF", "binlog_expire_logs_auto_purge": "maybe",
	}
	want := []string{"audit_log_policy", "binlog_expire_logs_auto_purge", "innodb_read_io_threads", "tls_version"}
	if diff := cmp.Diff(want, RestartKeys("9.7", from, to)); diff != "" {
		t.Errorf("RestartKeys mismatch (-want +got):\n%s", diff)
	}
}

func TestRenderedOptionsReadsWhatRenderWrote(t *testing.T) {
	const odd = "a = \"b\" # \\t\t\\"
	text, err := Render(Input{Version: v97(), Settings: Settings{Config: map[string]string{"init_connect": odd, "loose_sql_mode": ""}}})
	if err != nil {
		t.Fatal(err)
	}
	options := RenderedOptions(text)
	if mode, found := options["sql_mode"]; options["init_connect"] != odd || !found || mode != "" {
		t.Errorf("options = %q", options)
	}
}
