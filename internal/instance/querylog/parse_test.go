// SPDX-License-Identifier: Apache-2.0

package querylog

import (
	"fmt"
	"strings"
	"testing"

	"github.com/go-logr/logr/funcr"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

func TestGeneralLogOmitsOperatorAfterManyKilledConnections(t *testing.T) {
	var lines []string
	p := &generalParser{log: funcr.NewJSON(func(line string) { lines = append(lines, line) }, funcr.Options{}), own: threadSet{}}
	write := func(thread int, command, argument string) {
		p.line(fmt.Sprintf("2026-01-02T03:04:05.000000Z\t%5d %s\t%s", thread, command, argument))
		p.flush()
	}
	const connections, reused = 5000, 70
	for thread := range connections {
		write(thread, "Connect", naming.AccountBackup+"@10.0.0.1 on  using SSL/TLS")
	}
	write(reused, "Connect", "app@10.0.0.2 on app using SSL/TLS")
	for thread := range connections {
		write(thread, "Query", fmt.Sprint("SELECT ", thread))
		write(thread, "Quit", "")
	}
	if len(lines) != 3 || !strings.Contains(lines[1], `"SELECT 70"`) {
		t.Errorf("got %d entries, starting with %q; want the application's 3", len(lines), lines[:min(3, len(lines))])
	}
	if len(p.own) > 0 {
		t.Errorf("closed connections are still tracked: %v", p.own)
	}
}
