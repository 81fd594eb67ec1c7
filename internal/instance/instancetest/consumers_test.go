// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"context"
	"errors"
	"io"
	"net"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/go-sql-driver/mysql"

	"github.com/keelson-dev/mysql-operator/internal/accounts/grants"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/admin"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/protocol"
)

const consumerPassword = "consumer-1"

func TestBinlogConsumers(t *testing.T) {
	runWithOperator(t, []scenario{
		{"mysqld's own port refuses a consumer", consumerIsConfined},
		{"a consumer gets no transaction that a failover discards", consumerGetsNothingDiscarded},
		{"a consumer that does not read delays nothing", stalledConsumer},
		{"a commit that waited during a rotation is not skipped", consumerGetsCommitOfRotation},
		{"a consumer cannot acknowledge", consumerCannotAcknowledge},
		{"the restrictions of accounts hold", consumerAccountsAreRestricted},
	})
}

// consumer reads a dump in the background, and keeps the GTIDs of its complete transactions.
type consumer struct {
	mu    sync.Mutex
	held  *binlog.GTIDs
	ended chan error
}

func (c *consumer) set() gtid.Set {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.held.Set()
}

// createConsumer creates the account of a MySQLUser with Debezium's privileges.
func (w *world) createConsumer() {
	w.t.Helper()
	w.applyAccount(admin.User{
		Name: "consumer", Host: "%", Password: consumerPassword, Published: consumerPassword, DirectDumps: admin.RefuseDirectDumps,
		Grants:   []grants.Grant{{Privileges: []string{"SELECT", "RELOAD", "SHOW DATABASES", "REPLICATION SLAVE", "REPLICATION CLIENT"}}},
		Revision: "1",
	})
}

func (w *world) logInConsumer(port int) *protocol.Conn {
	w.t.Helper()
	conn, err := protocol.Dial(w.t.Context(), protocol.Login{Address: local(port), User: "consumer", Password: consumerPassword, TLS: w.owner().tls})
	w.must(err)
	w.t.Cleanup(conn.Close)
	return conn
}

func (w *world) beginDump(port int, held gtid.Set, statements ...string) *protocol.Conn {
	w.t.Helper()
	conn := w.logInConsumer(port)
	const checksumsAndHeartbeats = "SET @source_binlog_checksum = 'CRC32', @master_binlog_checksum = 'CRC32', @master_heartbeat_period = 1000000000"
	for _, statement := range append(statements, checksumsAndHeartbeats) {
		_, err := conn.Query(statement)
		w.must(err)
	}
	w.must(conn.DumpByGTID(0, binlog.NewGTIDs(held).Encode()))
	return conn
}

func (w *world) consume(port int, held gtid.Set, statements ...string) *consumer {
	w.t.Helper()
	c, dump := &consumer{held: binlog.NewGTIDs(held), ended: make(chan error, 1)}, binlog.NewDump(w.beginDump(port, held, statements...).Events())
	go func() {
		var err error
		for err == nil {
			var item binlog.Item
			if item, err = dump.Next(); err == nil && item.Transaction != nil {
				err = c.take(dump, item.Transaction.GTID)
			}
		}
		c.ended <- err
	}()
	return c
}

func (c *consumer) take(dump *binlog.Dump, id binlog.GTID) error {
	if err := dump.CopyBody(io.Discard); err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.held.Add(id) {
		return errors.New("a transaction has arrived twice")
	}
	return nil
}

func (w *world) executed() gtid.Set {
	return set(w.admin(w.ha.primary).query("SELECT @@GLOBAL.gtid_executed"))
}

func (w *world) awaitConsumer(c *consumer) {
	w.t.Helper()
	w.eventually("the consumer has exactly what the primary has", func() bool { return c.set().Equal(w.executed()) })
}

func (w *world) expectRefusedDump(c *consumer, want string) {
	w.t.Helper()
	if refusal, _ := errors.AsType[protocol.ServerError](<-c.ended); refusal.Number != 1236 || !strings.Contains(refusal.Message, want) {
		w.t.Errorf("the dump has ended with %v, want error 1236 with %q", refusal, want)
	}
}

func consumerIsConfined(w *world) {
	w.createConsumer()
	n := w.instances[w.ha.primary]
	expectDenied := func(port int) {
		if refusal, _ := errors.AsType[protocol.ServerError](<-w.consume(port, w.executed()).ended); refusal.Number != 1227 {
			w.t.Errorf("the dump on port %d has ended with %v, want error 1227", port, refusal)
		}
	}
	expectDenied(n.setup.Ports.MySQL)
	w.beginDump(n.setup.Ports.Binlog, w.executed())
	w.beginDump(n.setup.Ports.MySQL, w.executed(), "SET ROLE ALL")
	w.eventually("only the dump that has evaded the refusal is counted", func() bool { return n.metric(`direct_binlog_dumps{user="consumer"}`) == "1" })

	w.beginDump(n.setup.Ports.MySQL, w.executed(), "SET ROLE ALL", "SET @rpl_semi_sync_replica = 1")
	w.await(n.name, "an account that acknowledges loses the role", func(s *wire.Snapshot) bool { return strings.Contains(s.GetWhy(), "lost the REPLICATION SLAVE") })
	expectDenied(n.setup.Ports.Binlog)
	w.createConsumer()
	w.equal()
	w.admin(n.name).exec("DROP USER consumer")
}

// consumerGetsNothingDiscarded compares it with a consumer of mysqld's own port.
func consumerGetsNothingDiscarded(w *world) {
	w.createConsumer()
	old, others := w.ha.primary, w.others()
	ports := w.instances[old].setup.Ports
	safe, direct := w.consume(ports.Binlog, w.executed()), w.consume(ports.MySQL, w.executed(), "SET ROLE ALL")
	w.connect(old).exec("INSERT INTO ledger VALUES (1)")
	w.awaitConsumer(safe)
	w.crashWaiting("INSERT INTO ledger VALUES (2)", others...)
	<-safe.ended
	<-direct.ended
	w.stopReceivers(others...)
	w.promote(others[0], others[1])
	w.connect(w.ha.primary).exec("INSERT INTO ledger VALUES (3)")
	port := w.instances[w.ha.primary].setup.Ports.Binlog
	w.awaitConsumer(w.consume(port, safe.set()))
	lost := direct.set().Subtract(w.executed())
	if lost.IsEmpty() {
		w.t.Fatal("the failover has discarded nothing that a consumer could have")
	}
	w.expectRefusedDump(w.consume(port, direct.set()), lost.String())
	w.sendReplica(old)
	w.must(w.rewind(old, w.awaitErrant(old).GetErrant()))
	w.grow(old)
	w.equal()
}

// stalledConsumer writes more than the sockets hold.
func stalledConsumer(w *world) {
	w.createConsumer()
	old := w.ha.primary
	before, app := w.executed(), w.connect(old)
	w.beginDump(w.instances[old].setup.Ports.Binlog, before)
	app.exec("CREATE TABLE large (id INT PRIMARY KEY AUTO_INCREMENT, v LONGBLOB)")
	for range 2 {
		app.exec("INSERT INTO large (v) VALUES (REPEAT('x', 17 * 1024 * 1024))")
	}
	w.handOver()
	w.awaitConsumer(w.consume(w.instances[w.ha.primary].setup.Ports.Binlog, before))
	w.await(old, "it accepts readers", (*wire.Snapshot).GetReady)
	_, err := protocol.Dial(w.t.Context(), protocol.Login{Address: local(w.instances[old].setup.Ports.Binlog), User: "consumer", Password: consumerPassword, TLS: w.owner().tls})
	if refusal, _ := errors.AsType[protocol.ServerError](err); refusal.Number != 1053 {
		w.t.Errorf("a replica answers a consumer with %v, want error 1053", err)
	}
}

// consumerGetsCommitOfRotation compares it with a consumer of mysqld's own port, which the header of a file misleads.
func consumerGetsCommitOfRotation(w *world) {
	w.createConsumer()
	w.must(w.inOneSession(w.ha.primary, "XA START 'x'", "INSERT INTO app.ledger VALUES (3100001)", "XA END 'x'", "XA PREPARE 'x'"))
	before, resume := w.executed(), w.instances[w.others()[0]].pause()
	result := w.waiting("XA COMMIT 'x'")
	commit := w.waitingGTID()
	w.admin(w.ha.primary).exec("FLUSH LOCAL BINARY LOGS")
	resume()
	w.must(<-result)
	w.connect(w.ha.primary).exec("INSERT INTO ledger VALUES (3100002)")
	direct := w.consume(w.instances[w.ha.primary].setup.Ports.MySQL, before, "SET ROLE ALL")
	w.eventually("mysqld has skipped the commit", func() bool { return direct.set().Equal(w.executed().Subtract(commit)) })
	w.awaitConsumer(w.consume(w.binlogPort(), before))

	files, _ := w.instances[w.ha.primary].binlogs()
	w.equal()
	w.admin(w.ha.primary).exec("PURGE BINARY LOGS TO '" + filepath.Base(files[len(files)-1]) + "'")
	w.awaitConsumer(w.consume(w.binlogPort(), before))
}

func consumerCannotAcknowledge(w *world) {
	w.createConsumer()
	port := w.instances[w.ha.primary].setup.Ports.Binlog
	for _, statement := range []string{"SET @rpl_semi_sync_replica = 1", "SET @rpl_semi_sync_slave = '1'"} {
		w.expectRefusedDump(w.consume(port, w.executed(), statement), "rpl_semi_sync_replica_enabled=OFF")
	}
}

// consumerAccountsAreRestricted connects from 127.0.0.2, while mysqld sees 127.0.0.1.
func consumerAccountsAreRestricted(w *world) {
	root := w.admin(w.ha.primary)
	for _, account := range []string{"both@'127.0.0.%'", "pod@'127.0.0.1'", "elsewhere@'192.0.2.%'", "on_socket@localhost"} {
		root.exec("CREATE USER `" + strings.Replace(account, "@", "`@", 1) + " IDENTIFIED BY '" + consumerPassword + "'")
	}
	logIn := func(user string, hasTLS bool) error {
		cfg := mysql.NewConfig()
		cfg.Net, cfg.Addr, cfg.User, cfg.Passwd = "tcp", local(w.instances[w.ha.primary].setup.Ports.Binlog), user, consumerPassword
		cfg.Logger, cfg.DialFunc = &mysql.NopLogger{}, (&net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 2)}}).DialContext
		if hasTLS {
			cfg.TLS = w.owner().tls
		}
		connector, err := mysql.NewConnector(cfg)
		w.must(err)
		conn, err := connector.Connect(context.WithoutCancel(w.t.Context()))
		if err != nil {
			return err
		}
		return conn.Close()
	}
	w.must(logIn("both", true))
	for user, want := range map[string]uint16{"both": 3159, "pod": 1045, "'pod'": 1045, "elsewhere": 1045, "on_socket": 1045} {
		if err := logIn(user, user != "both"); !errors.Is(err, &mysql.MySQLError{Number: want}) {
			w.t.Errorf("%s gets %v, want error %d", user, err, want)
		}
	}
}
