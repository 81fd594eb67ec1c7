// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package instancetest

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// usageMiB returns what the kubelet compares with a lower limit.
func (n *node) usageMiB() int {
	group := string(n.setup.Paths.Cgroup)
	text, err := os.ReadFile(filepath.Join(group, "memory.current"))
	if err != nil {
		text, err = os.ReadFile(filepath.Join(group, "memory", "memory.usage_in_bytes"))
	}
	n.w.must(err)
	bytes, err := strconv.Atoi(strings.TrimSpace(string(text)))
	n.w.must(err)
	return bytes >> 20
}

func TestLimitsCanBeLoweredAfterMoreBinlogThanTheLimit(t *testing.T) {
	const from, to = 1280, 1024
	w := limitedWorld(t, 0, from, from)
	app := w.connect("db-0")
	app.exec("CREATE TABLE page (id INT PRIMARY KEY, version INT, body MEDIUMBLOB)")
	app.exec("INSERT INTO page VALUES (1, 0, REPEAT('x', 1 << 20))")
	write := func(mebibytes int) {
		for range mebibytes / 2 { // the binlog has the row before and after
			app.exec("UPDATE page SET version = version + 1")
		}
		w.admin("db-1").exec("DO WAIT_FOR_EXECUTED_GTID_SET('" + app.query("SELECT @@GLOBAL.gtid_executed") + "')")
	}
	write(from)
	for name, n := range w.instances {
		// A node that is short of memory reclaims some of the cache itself.
		w.eventually(name+" uses more than the new limit", func() bool { write(32); return n.usageMiB() > to })
		before := n.usageMiB()
		n.applyOnline(nil, to<<20, wire.SettingsState_SETTINGS_STATE_APPLIED)
		after := n.usageMiB()
		if t.Logf("%s: %d MiB before, %d MiB after", name, before, after); after >= to {
			t.Fatalf("want the usage to fall below %d MiB", to)
		}
	}

	write(to) // until the kubelet looks
	for name, n := range w.instances {
		w.eventually(name+" is below the new limit again", func() bool { return n.usageMiB() < to })
	}
	w.equal()
}
