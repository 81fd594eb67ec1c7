// SPDX-License-Identifier: Apache-2.0

package redact

import (
	"strings"
	"testing"
)

func TestTextRemovesData(t *testing.T) {
	for _, text := range []string{
		"Duplicate entry 'hunter2' for key 't.PRIMARY'",
		"Duplicate entry 'O'hunter2",
		"Duplicate entry 'can't hunter2'",
		"Duplicate entry './hunter2' for key",
		`Error "hunter2" on query`,
		"Unsafe statement written to the binary log. Statement: DO hunter2",
		"Query (7f12ab): SHOW hunter2",
		"failed: insert into t (a) value (hunter2)",
		"failed: UPDATE t SET a = hunter2",
		"0: len 7; hex hunter2; asc hunter2;;",
		"Event Scheduler: [app@%][app.e] hunter2",
		"Table has no partition for value hunter2",
		"A temporary password is generated for root@localhost: hunter2",
		"unknown variable 'ldap_bind_root_pwd=hunter2'.",
		"unknown variable 'foo=hunter2'.",
		"dial https://user:hunter2@host",
		"AWS_SECRET_ACCESS_KEY=hunter2",
		"first line\nhunter2",
	} {
		if got := Text(text); strings.Contains(got, "hunter2") || !strings.HasSuffix(got, Mark) {
			t.Errorf("Text(%q) = %q", text, got)
		}
	}
	for _, text := range []string{
		"Can't create/write to file '/var/lib/mysql/data/ibtmp1' (OS errno 28 - No space left on device)",
		"unknown option '--foo'.",
		"Failed to initialize DD Storage Engine.",
	} {
		if got := Text(text); got != text {
			t.Errorf("Text(%q) = %q", text, got)
		}
	}
}
