// SPDX-License-Identifier: Apache-2.0

package errorlog

import (
	"strings"
	"testing"
)

func TestFilterKeepsCausesAndRemovesData(t *testing.T) {
	const (
		stamp   = "2026-12-17T09:00:00.000000Z 0 "
		failure = stamp + "[ERROR] [MY-010000] [Server] "
		engine  = stamp + "[ERROR] [MY-012869] [InnoDB] "
		whole   = "="
	)
	var f Filter
	for _, test := range []struct{ line, want string }{
		{failure + "Error while setting value 'x' to 'sql_mode'.", whole},
		{"mysqld: Cannot change the directory", whole},
		{" len 16384; hex 68756e74657232; asc hunter2;", "len 16384; hex [redacted]"},
		{strings.Repeat("68756e74657232", 100), "[redacted]"},
		{engine + "Record in index `i` was not found: TUPLE (info_bits=0, 1 fields): {[7]hunter2}", "Record in index `i` was not found: TUPLE (info_bits=[redacted]"},
		{engine + "Error number 28 means 'No space left on device'", whole},
		{stamp + "[System] [MY-010931] [Server] mysqld: ready for connections. Version: '9.7.4'", whole},
		{failure + "Replica I/O for channel '': Error connecting to source 'r@db-0:3306'.", whole},
		{failure + "Replica SQL for channel '': Error 'Duplicate entry 'hunter2'", "Replica SQL for channel '': Error [redacted]"},
		{failure + "Event Scheduler: [app@%][app.e] hunter2", "Event Scheduler: [app@%][app.e][redacted]"},
		{failure + "Error writing file 'binlog' (errno: 28 - No space left on device)", "Error writing file [redacted] (errno: 28 - No space left on device)"},
		{"2026-12-17T09:00:00Z UTC - mysqld got signal 11 ;", whole},
		{"/lib/libc.so.6(+0x3c050) [0x7f12]", whole},
		{"Query (7f12ab): UPDATE t", "[redacted]"},
		{"hunter2", ""},
	} {
		if test.want == whole {
			test.want = Parse(test.line).Message
		}
		if got := f.Next(test.line).Message; got != test.want {
			t.Errorf("got %q for %q; want %q", got, test.line, test.want)
		}
	}
}
