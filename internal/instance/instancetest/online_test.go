// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"encoding/json"
	"os"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

const (
	settingsApplied = wire.SettingsState_SETTINGS_STATE_APPLIED
	settingsRefused = wire.SettingsState_SETTINGS_STATE_REFUSED
	settingsRestart = wire.SettingsState_SETTINGS_STATE_NEEDS_RESTART
)

// onlineWorld returns one instance that applies settings online and was started with config.
func onlineWorld(t *testing.T, config map[string]string) (*world, *node) {
	t.Helper()
	w := newWorld(t, 1)
	n := w.instances["db-0"]
	n.setup.PodUID = "pod-1"
	n.install(config)
	w.build(1)
	return w, n
}

// install writes the settings as the init container does.
func (n *node) install(config map[string]string) {
	text, err := json.Marshal(mycnf.Settings{Config: config})
	n.w.must(err)
	n.w.must(os.WriteFile(n.setup.Paths.Settings(), text, 0o600))
}

// applyOnline repeats a request until it has a result, which must be want, and returns its message.
func (n *node) applyOnline(config map[string]string, memory int64, want wire.SettingsState) string {
	w := n.w
	w.t.Helper()
	text, err := json.Marshal(mycnf.Settings{Config: config})
	w.must(err)
	var reply *wire.SettingsReply
	w.eventually("the request has a result", func() bool {
		reply, _ = w.pool.ApplySettings(w.t.Context(), n.key(), &wire.SettingsRequest{Settings: string(text), MemoryBytes: memory})
		return reply.GetState() != wire.SettingsState_SETTINGS_STATE_IN_PROGRESS
	})
	if reply.GetState() != want {
		w.t.Fatalf("applying %v: %v, want %s", config, reply, want)
	}
	return reply.GetMessage()
}

func (n *node) expectVariables(names, want string) {
	n.w.t.Helper()
	if got := n.variables(names); got != want {
		n.w.t.Errorf("%s = %q, want %q", names, got, want)
	}
}

func (n *node) variables(names string) string {
	return n.w.admin(n.name).query("SELECT CONCAT_WS('|', @@GLOBAL." + strings.Join(strings.Fields(names), ", @@GLOBAL.") + ")")
}

// restartContainer kills the manager and waits until its successor has opened the primary.
func (n *node) restartContainer(between func()) {
	n.kill()
	between()
	n.start()
	n.w.await(n.name, "it has reopened", func(s *wire.Snapshot) bool { return s.GetServer().GetOpen() })
}

func TestOnlineSettings(t *testing.T) {
	original := map[string]string{"wait_timeout": "77", "thread_cache_size": "50"}
	w, n := onlineWorld(t, original)
	pid := n.mysqldPID()
	const others = "sql_mode optimizer_switch innodb_io_capacity innodb_io_capacity_max max_connections max_user_connections init_connect"
	defaults := n.variables(others)

	const hostile = `SET @a = 'x\'; -- ?"`
	changed := map[string]string{
		"max_connections": "300", "long_query_time": "0.5", "loose_tmp_table_size": "32M", "local_infile": "true", "completion_type": "1",
		"init_connect": hostile, "sql_mode": "", "optimizer_switch": "index_merge=off", "innodb_io_capacity": "50000",
	}
	const names = "max_connections max_user_connections long_query_time tmp_table_size local_infile completion_type " +
		"init_connect sql_mode innodb_io_capacity wait_timeout thread_cache_size"
	n.applyOnline(changed, 0, settingsApplied)
	values := n.variables(names)
	limit := n.variables("max_user_connections")
	if want := "300|" + limit + "|0.500000|33554432|1|CHAIN|" + hostile + "||50000|28800|0"; values != want || len(limit) != 3 {
		t.Errorf("%s = %q, want %q with a derived max_user_connections", names, values, want)
	}

	message := n.applyOnline(map[string]string{"max_connections": "400", "default_storage_engine": "nope"}, 0, settingsRefused)
	if !strings.Contains(message, "default_storage_engine") || !strings.Contains(message, "Error 1286") {
		t.Errorf("the refusal %q does not quote mysqld", message)
	}
	if message := n.applyOnline(map[string]string{"back_log": "77"}, 0, settingsRestart); !strings.Contains(message, "back_log") {
		t.Errorf("%q does not name the variable", message)
	}
	n.expectVariables(names, values)

	w.admin(n.name).exec("SET PERSIST max_connections = 555, GLOBAL net_retry_count = 3")
	s := w.await(n.name, "the drift is reported", func(s *wire.Snapshot) bool { return s.GetDrift() != nil })
	if got := strings.Join(s.GetDrift().GetVariables(), ";"); got != `max_connections from "555" to "300"` {
		t.Errorf("reverted: %s", got)
	}
	n.expectVariables("max_connections net_retry_count", "300|3")

	n.applyOnline(nil, 0, settingsApplied)
	n.expectVariables(others, defaults)
	n.applyOnline(changed, 0, settingsApplied)
	if n.mysqldPID() != pid {
		t.Error("mysqld was restarted")
	}

	// After a node reboot, the init container installs the original settings again.
	n.restartContainer(func() { n.install(original) })
	n.expectVariables(names, values)

	n.restartContainer(func() {
		n.install(original)
		n.setup.PodUID = "pod-2"
	})
	n.expectVariables("wait_timeout local_infile", "77|0")
}

func TestOnlineBufferPoolResizeIsNotAHang(t *testing.T) {
	w, n := onlineWorld(t, nil)
	pid, before := n.mysqldPID(), n.variables("max_connections")
	hung := w.ever(n.name, func(s *wire.Snapshot) bool { return s.GetHang() != nil || !s.GetReady() })
	writes := w.write()
	writes.progress(20)

	advanced := w.ever(n.name, func(s *wire.Snapshot) bool { return s.GetAdvancing() })
	n.applyOnline(nil, 2<<30, settingsApplied)
	n.expectVariables("innodb_buffer_pool_size max_connections", "704643072|256")
	writes.progress(20)
	n.applyOnline(map[string]string{"innodb_buffer_pool_size": "3G"}, 2<<30, settingsRefused)
	n.applyOnline(map[string]string{"innodb_buffer_pool_size": "8M"}, 2<<30, settingsRestart)

	w.admin(n.name).exec("SET GLOBAL innodb_buffer_pool_size = 1024 * 1024 * 1024")
	w.await(n.name, "the drift is reported", func(s *wire.Snapshot) bool { return s.GetDrift() != nil })
	n.applyOnline(nil, 768<<20, settingsApplied)
	n.expectVariables("innodb_buffer_pool_size max_connections", "100663296|"+before)
	writes.progress(20)
	writes.end()
	writes.verify(n.name)
	if !advanced() {
		t.Error("no resize was reported as progress")
	}
	w.await(n.name, "it reports no more progress", func(s *wire.Snapshot) bool { return !s.GetAdvancing() })
	if hung := hung(); hung || writes.failures() > 0 || n.mysqldPID() != pid {
		t.Errorf("reported a hang: %v, failed writes: %d, restarted: %v", hung, writes.failures(), n.mysqldPID() != pid)
	}

	n.restartContainer(func() {})
	n.expectVariables("innodb_buffer_pool_size", "100663296")
}
