// SPDX-License-Identifier: Apache-2.0

package errorlog

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestParse(t *testing.T) {
	cases := map[string]struct {
		line string
		want Line
	}{
		"the traditional format": {
			"2026-11-29T16:29:43.520526Z 0 [System] [MY-010931] [Server] mysqld: ready for connections. Version: '9.7.4-2'",
			Line{Priority: "System", Code: "MY-010931", Subsystem: "Server", Message: "mysqld: ready for connections. Version: '9.7.4-2'"},
		},
		"an error of a thread": {
			"2026-11-29T16:29:43.520526Z 12 [ERROR] [MY-010584] [Repl] Replica I/O: error",
			Line{Priority: "Error", Code: "MY-010584", Subsystem: "Repl", Thread: 12, Message: "Replica I/O: error"},
		},
		"the JSON format": {
			`{"prio":0,"err_code":10931,"subsystem":"Server","msg":"ready","time":"x","thread":3,"err_symbol":"ER_STARTUP","label":"System"}`,
			Line{Priority: "System", Code: "MY-010931", Subsystem: "Server", Thread: 3, Message: "ready"},
		},
		"a stack trace":          {"/usr/sbin/mysqld(my_print_stacktrace+0x2e) [0x1]", Line{Message: "/usr/sbin/mysqld(my_print_stacktrace+0x2e) [0x1]"}},
		"something like JSON":    {`{"msg":`, Line{Message: `{"msg":`}},
		"six words, no brackets": {"one two three four five six", Line{Message: "one two three four five six"}},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(c.want, Parse(c.line)); diff != "" {
				t.Errorf("Parse() mismatch (-want +got):\n%s", diff)
			}
		})
	}
}
