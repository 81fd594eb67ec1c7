// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/positions"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/protocol"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

// introduce gives each instance the names of the others, as the TLS Secret does.
func (w *world) introduce() {
	for _, n := range w.instances {
		for name := range w.instances {
			if name != n.name {
				w.must(os.WriteFile(filepath.Join(n.setup.Paths.TLS, naming.CertKey(name)), nil, 0o600))
			}
		}
	}
}

func (w *world) binlogPort() int { return w.instances[w.ha.primary].setup.Ports.Binlog }

// writeAndRotate writes small transactions and one that needs two packets.
func (w *world) writeAndRotate() {
	app := w.connect(w.ha.primary)
	app.exec("CREATE TABLE IF NOT EXISTS payments (id INT PRIMARY KEY AUTO_INCREMENT, v LONGBLOB)")
	for _, size := range []int{1, 17 << 20, 0, 300} {
		app.exec(fmt.Sprintf("INSERT INTO payments (v) VALUES (REPEAT('x', %d))", size))
	}
	w.admin(w.ha.primary).exec("FLUSH LOCAL BINARY LOGS")
	app.exec("DELETE FROM payments ORDER BY id LIMIT 2")
}

func (w *world) purge(name string) {
	admin := w.admin(name)
	admin.exec("FLUSH LOCAL BINARY LOGS")
	files, _ := w.instances[name].binlogs()
	w.eventually("the binlogs are purged", func() bool { // mysqld keeps a file that it is sending
		admin.exec("PURGE BINARY LOGS TO '" + filepath.Base(files[len(files)-1]) + "'")
		return layout.Gone(files[len(files)-2])
	})
}

func TestConsumersResumeAfterAClone(t *testing.T) {
	w := newWorld(t, 3)
	w.build(3)
	w.introduce()
	w.createConsumer()
	before := w.executed()
	w.writeAndRotate()
	cloned := w.others()[0]
	w.shrink(cloned)
	w.replace(cloned)
	w.catchUp(cloned)
	w.grow(cloned)
	w.handOver()
	w.writeAndRotate()
	w.expectRefusedDump(w.consume(w.instances[cloned].setup.Ports.MySQL, before, "SET ROLE ALL"), "purged")

	w.awaitConsumer(w.consume(w.binlogPort(), before))
	w.expectMysqlbinlog(before, "", w.executed().Subtract(before))
	files, _ := w.instances[cloned].binlogs()
	inLast, err := binlog.Transactions(files[len(files)-1])
	w.must(err)
	w.expectMysqlbinlog(before, filepath.Base(files[len(files)-1]), inLast)
	w.expectReplica(before)
	w.awaitConsumer(w.startAsDebezium(before))
	if lacked := w.askDebezium("SELECT @@global.gtid_purged"); !before.Contains(set(lacked)) {
		t.Errorf("Debezium takes %s for purged", lacked)
	}

	stopped, purging := w.others()[0], w.others()[1]
	w.purge(purging)
	w.shrink(stopped)
	w.instances[stopped].kill()
	w.eventually("the consumer is told to try again while the only holder is down", func() bool {
		refusal, _ := errors.AsType[protocol.ServerError](<-w.consume(w.binlogPort(), before).ended)
		return refusal.Number == 1105 && strings.Contains(refusal.Message, stopped+": it is not connected")
	})
	_, err = w.logInConsumer(w.binlogPort()).Query("SELECT @@global.gtid_purged")
	if refusal, _ := errors.AsType[protocol.ServerError](err); refusal.Number != 1105 {
		t.Errorf("Debezium's statement gets %v, want error 1105", err)
	}
	w.instances[stopped].start()
	w.learn(stopped)
	w.catchUp(stopped)
	w.purge(stopped)
	w.eventually("the consumer is told that its position is lost", func() bool {
		refusal, _ := errors.AsType[protocol.ServerError](<-w.consume(w.binlogPort(), before).ended)
		return refusal.Number == 1236 && strings.Contains(refusal.Message, "take a new snapshot")
	})
	if lacked := set(w.askDebezium("SELECT @@global.gtid_purged")); before.Contains(lacked) {
		t.Errorf("Debezium takes only %s for purged", lacked)
	}
}

// The archive has three runs, and the replica has only the last transactions that the primary lacks.
func TestConsumersResumeFromTheArchive(t *testing.T) {
	w := newWorld(t, 3)
	w.build(3)
	w.introduce()
	w.createConsumer()
	awaitArchive := w.volumeTasks().archive()
	before := set(awaitArchive())
	for range 2 {
		w.writeAndRotate()
		awaitArchive()
		w.handOver()
	}
	w.equal()
	for _, name := range w.others() {
		w.purge(name)
	}
	w.writeAndRotate()
	awaitArchive()
	w.purge(w.ha.primary)
	w.writeAndRotate()
	w.awaitConsumer(w.startAsDebezium(before))
	w.expectReplica(before)
}

// expectMysqlbinlog uses a client that expects no checksum at first.
func (w *world) expectMysqlbinlog(held gtid.Set, file string, wanted gtid.Set) {
	w.t.Helper()
	out, err := exec.CommandContext(w.t.Context(), filepath.Join(mysqld.Bin(w.t), "mysqlbinlog"), "--no-defaults", "--host=127.0.0.1",
		"--port="+strconv.Itoa(w.binlogPort()), "--user=consumer", "--password="+consumerPassword, "--read-from-remote-source=BINLOG-DUMP-GTIDS",
		"--to-last-log", "--verify-binlog-checksum", "--base64-output=DECODE-ROWS", "--exclude-gtids="+held.String(), file).CombinedOutput()
	count := strings.Count(string(out), "GTID_NEXT= '") - strings.Count(string(out), "GTID_NEXT= 'AUTOMATIC'")
	if want := wanted.Count(); err != nil || int64(count) != want {
		w.t.Fatalf("mysqlbinlog has printed %d transactions, want %d: %v\n%s", count, want, err, out)
	}
}

func (w *world) expectReplica(held gtid.Set) {
	w.t.Helper()
	replica := mysqld.StartBare(w.t, "--server-id=77", "--gtid-mode=ON", "--enforce-gtid-consistency=ON", "--replicate-wild-do-table="+database+".%")
	replica.Query(w.t, fmt.Sprintf("CREATE DATABASE %s; SET GLOBAL gtid_purged = '%s'; CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_PORT = %d, "+
		"SOURCE_USER = 'consumer', SOURCE_PASSWORD = '%s', SOURCE_SSL = 1, SOURCE_AUTO_POSITION = 1, SOURCE_HEARTBEAT_PERIOD = 0.1; START REPLICA",
		database, held, w.binlogPort(), consumerPassword))
	const rows = "SELECT CONCAT(COUNT(*), ' ', SUM(CRC32(CONCAT(id, v)))) FROM " + database + ".payments"
	got := replica.Query(w.t, fmt.Sprintf("SELECT WAIT_FOR_EXECUTED_GTID_SET('%s', 60)", w.executed()))
	if got != "0" || replica.Query(w.t, rows) != w.admin(w.ha.primary).query(rows) {
		w.t.Fatalf("the replica differs:\n%s", replica.Query(w.t, "SHOW REPLICA STATUS"))
	}
	replica.Query(w.t, "STOP REPLICA")
}

func (w *world) askDebezium(statement string) string {
	w.t.Helper()
	rows, err := w.logInConsumer(w.binlogPort()).Query(statement)
	w.must(err)
	return rows[0][0]
}

// startAsDebezium runs the statements with which the MySQL connector of Debezium 3.9 takes a snapshot and validates its
// offset. The snapshot has the global lock.
func (w *world) startAsDebezium(offset gtid.Set) *consumer {
	w.t.Helper()
	conn := w.logInConsumer(w.binlogPort())
	results := map[string]string{}
	for statement := range strings.SplitSeq(`SELECT VERSION()
		SHOW GLOBAL VARIABLES LIKE 'binlog_format'
		SHOW GLOBAL VARIABLES LIKE 'binlog_row_image'
		SHOW GLOBAL VARIABLES LIKE 'GTID_MODE'
		SHOW VARIABLES
		SHOW SESSION STATUS LIKE 'Ssl_version'
		SHOW GRANTS FOR CURRENT_USER
		SHOW DATABASES
		SHOW FULL TABLES IN app where Table_Type = 'BASE TABLE'
		SET SESSION lock_wait_timeout=10
		SET SESSION innodb_lock_wait_timeout=10
		SET TRANSACTION ISOLATION LEVEL REPEATABLE READ
		FLUSH TABLES WITH READ LOCK
		START TRANSACTION WITH CONSISTENT SNAPSHOT
		SHOW CREATE TABLE app.payments
		UNLOCK TABLES
		SHOW TABLE STATUS IN app LIKE 'payments'
		SELECT id FROM app.payments
		COMMIT
		SHOW BINARY LOGS
		SELECT @@global.gtid_purged`, "\n\t\t") {
		rows, err := conn.Query(statement)
		if results[statement] = fmt.Sprint(rows); err != nil {
			w.t.Fatalf("%s: %v", statement, err)
		}
	}
	if grants := results["SHOW GRANTS FOR CURRENT_USER"]; !strings.Contains(grants, "REPLICATION SLAVE") { // gh-ost requires it
		w.t.Errorf("the consumer sees the grants %s", grants)
	}
	if lost := set(strings.Trim(results["SELECT @@global.gtid_purged"], "[]")).Subtract(offset); !lost.IsEmpty() {
		w.t.Fatalf("Debezium would refuse to start, because %s are purged", lost)
	}
	return w.consume(w.binlogPort(), offset)
}

func TestBinlogsAreHeldForAStoppedConsumer(t *testing.T) {
	w := newWorld(t, 3)
	w.build(3)
	w.createConsumer()
	position := w.executed()
	conn := w.beginDump(w.binlogPort(), position)
	for _, n := range w.instances {
		w.eventually(n.name+" knows the position", func() bool { return positions.Load(n.setup.Paths)["consumer"].Kept.Equal(position) })
	}
	conn.Close()
	w.eventually("the dump has ended", func() bool {
		w.connect(w.ha.primary).exec("CREATE TABLE IF NOT EXISTS payments (id INT PRIMARY KEY AUTO_INCREMENT, v LONGBLOB)")
		return w.admin(w.ha.primary).query("SELECT COUNT(*) FROM performance_schema.threads WHERE PROCESSLIST_USER = 'consumer'") == "0"
	})
	w.handOver()
	w.writeAndRotate()
	n := w.instances[w.ha.primary]
	files, _ := n.binlogs()
	for _, file := range files {
		w.must(os.Chtimes(file, time.Time{}, time.Now().AddDate(-1, 0, 0)))
	}
	wake := func(enabled bool) {
		w.must(w.pool.HoldBinlogs(t.Context(), n.key(), &wire.HoldRequest{Enabled: enabled, Archived: w.executed().String()}))
	}
	wake(true)
	w.eventually("the new primary reports the consumer", func() bool {
		lag, _ := strconv.ParseFloat(n.metric(`binlog_consumer_lag_seconds{user="consumer"}`), 64)
		wake(layout.Gone(n.setup.Paths.BinlogHold()))
		return lag > 0 && n.metric(`binlog_consumer_overdue{user="consumer"}`) == "1"
	})
	needed := files[len(files)-2]
	if layout.Gone(needed) {
		t.Fatal("a file that the consumer needs was purged")
	}
	w.admin(w.ha.primary).exec("DROP USER consumer")
	w.eventually("the file is purged once the account is gone", func() bool {
		wake(layout.Gone(n.setup.Paths.BinlogHold()))
		return layout.Gone(needed)
	})
}
