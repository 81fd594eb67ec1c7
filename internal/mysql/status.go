// SPDX-License-Identifier: Apache-2.0

package mysql

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/resultset"
)

// Status is the state of a mysqld at one moment.
type Status struct {
	Version    string
	ServerUUID string
	ServerID   uint32

	Executed, Owned, Purged gtid.Set

	ReadOnly, SuperReadOnly, Offline bool

	SourceEnabled bool          // rpl_semi_sync_source_enabled
	SourceStatus  bool          // Rpl_semi_sync_source_status: ON means that commits wait
	WaitFor       int           // rpl_semi_sync_source_wait_for_replica_count, also while the source side is off
	Clients       int           // replicas that acknowledge now
	WaitSessions  int           // sessions that wait for an acknowledgement now
	OldestWait    time.Duration // how long the oldest commit has waited; 0 while none does

	ReplicaEnabled bool // rpl_semi_sync_replica_enabled
	ReplicaStatus  bool

	LoadingBufferPool bool // InnoDB reloads the pages that it had cached before a restart

	DumpThreads []Session // connected binlog dump threads
	Accounts    []Account // the operator's replication accounts
	Channel     Channel
	// Feed is the channel of a following primary. What it has only received is not held, because it can be sent again.
	Feed Channel
}

// Session is a connected client.
type Session struct {
	ID   uint64
	User string
	Host string
	// IsDumpThread is true if the session sends the binlog to a replica.
	IsDumpThread bool
}

// Account is an account and whether it is locked.
type Account struct {
	Name   string
	Locked bool
	// Incarnation is the member that the privileges, password and certificate belong to. It is empty until a primary has
	// set all of them.
	Incarnation string
}

// Receiver is the state of the receiver thread.
type Receiver string

// States of the receiver.
const (
	ReceiverOff        Receiver = "No"
	ReceiverConnecting Receiver = "Connecting"
	ReceiverConnected  Receiver = "Yes"
)

// Channel is the replication channel; the zero value when there is none.
type Channel struct {
	Configured bool
	SourceHost string
	SourcePort int
	SourceUser string
	SourceUUID string
	// AnyHostName is true if the source's certificate need not name SourceHost.
	AnyHostName bool

	Receiver      Receiver
	Applier       bool
	Received      gtid.Set
	ReceiverErrno int
	ReceiverError string
	ApplierError  string
	// WritingRelayLog is true while the receiver writes, syncs or rotates the relay log. Received can already include
	// the transaction, which is acknowledged only afterwards.
	WritingRelayLog bool
	// Filtered is true if a replication filter is set.
	Filtered bool
	// LagSeconds of the applier; -1 when unknown.
	LagSeconds int64
}

// NeedsClone reports whether the source has purged transactions that this server needs.
func (c Channel) NeedsClone() bool {
	switch c.ReceiverErrno {
	case erSourcePurged, erSourcePurgedGTIDs:
		return true
	case erSourceFatal:
		// The source uses the same number to disconnect a replica that has another replica's UUID.
		return strings.Contains(c.ReceiverError, "fatal error 1236") && !strings.Contains(c.ReceiverError, "same server_uuid")
	}
	return false
}

// Held returns what the server has, applied or not.
func (s Status) Held() gtid.Set { return s.Executed.Union(s.Channel.Received) }

// AcceptsWrites reports whether clients can connect and write.
func (s Status) AcceptsWrites() bool { return !s.ReadOnly && !s.SuperReadOnly && !s.Offline }

// Status reads the server's status.
func (s *Server) Status(ctx context.Context) (Status, error) {
	return s.gather(ctx, gatherChannel, gatherVariables, gatherCounters, gatherWait, gatherDumps, s.gatherAccounts)
}

// BriefStatus omits the semi-sync counters and the dump threads, which take half of the time.
func (s *Server) BriefStatus(ctx context.Context) (Status, error) {
	return s.gather(ctx, gatherChannel, gatherVariables, s.gatherAccounts)
}

func (s *Server) gather(ctx context.Context, parts ...func(context.Context, *sql.Conn, *Status) error) (Status, error) {
	ctx, cancel := context.WithTimeout(ctx, CallTimeout)
	defer cancel()
	conn, err := s.db.Conn(ctx)
	if err != nil {
		return Status{}, classify("gather status", err)
	}
	defer func() { _ = conn.Close() }() // back to the pool
	var st Status
	for _, gather := range parts {
		if err := gather(ctx, conn, &st); err != nil {
			return Status{}, classify("gather status", err)
		}
	}
	return st, nil
}

func gatherVariables(ctx context.Context, conn *sql.Conn, st *Status) error {
	unlogged, err := readUnlogged(ctx, conn, st.Feed)
	if err != nil {
		return err
	}
	var executed, owned, purged string
	err = conn.QueryRowContext(ctx, `SELECT @@GLOBAL.version, @@GLOBAL.server_uuid, @@GLOBAL.server_id,
		@@GLOBAL.gtid_owned, @@GLOBAL.gtid_executed, @@GLOBAL.gtid_purged,
		@@GLOBAL.read_only, @@GLOBAL.super_read_only, @@GLOBAL.offline_mode,
		@@GLOBAL.rpl_semi_sync_source_enabled, @@GLOBAL.rpl_semi_sync_source_wait_for_replica_count,
		@@GLOBAL.rpl_semi_sync_replica_enabled`).Scan(
		&st.Version, &st.ServerUUID, &st.ServerID, &owned, &executed, &purged,
		&st.ReadOnly, &st.SuperReadOnly, &st.Offline, &st.SourceEnabled, &st.WaitFor, &st.ReplicaEnabled)
	if err != nil {
		return err
	}
	owned = gtid.WithoutOwners(owned)
	err = errors.Join(parse(owned, &st.Owned), parse(executed, &st.Executed), parse(purged, &st.Purged))
	st.Owned = st.Owned.Subtract(unlogged)
	return err
}

func parse(text string, into *gtid.Set) (err error) {
	*into, err = gtid.Parse(text)
	return err
}

// MeasureWaits enables the instrument that times semi-sync waits, which nothing else reports. It lasts until the
// server exits.
func (s *Server) MeasureWaits(ctx context.Context) error {
	if err := s.exec(ctx, "measure waits", `UPDATE performance_schema.setup_instruments SET ENABLED = 'YES', TIMED = 'YES'
		WHERE NAME LIKE 'stage/semisync/%'`); err != nil {
		return err
	}
	return s.exec(ctx, "measure waits", `UPDATE performance_schema.setup_consumers SET ENABLED = 'YES' WHERE NAME = 'events_stages_current'`)
}

// longestWait is for how long the oldest commit has waited, in picoseconds.
const longestWait = `SELECT COALESCE(MAX(TIMER_WAIT), 0) FROM performance_schema.events_stages_current
	WHERE EVENT_NAME = 'stage/semisync/Waiting for semi-sync ACK from replica' AND END_EVENT_ID IS NULL`

// gatherWait reads how long the oldest commit has waited; 0 where that is not measured.
func gatherWait(ctx context.Context, conn *sql.Conn, st *Status) error {
	if st.WaitSessions == 0 {
		return nil
	}
	var picoseconds int64
	err := conn.QueryRowContext(ctx, longestWait).Scan(&picoseconds)
	st.OldestWait = time.Duration(picoseconds / 1000)
	return err
}

func gatherCounters(ctx context.Context, conn *sql.Conn, st *Status) error {
	var name, value string
	return resultset.Each(ctx, conn, `SELECT VARIABLE_NAME, VARIABLE_VALUE FROM performance_schema.global_status
		WHERE VARIABLE_NAME IN ('Rpl_semi_sync_source_status', 'Rpl_semi_sync_source_clients',
			'Rpl_semi_sync_source_wait_sessions', 'Rpl_semi_sync_replica_status', 'Innodb_buffer_pool_load_status')`,
		[]any{&name, &value}, func() {
			n, _ := strconv.Atoi(value) // ON and OFF are not numbers, and not used as such
			switch strings.ToLower(name) {
			case "rpl_semi_sync_source_status":
				st.SourceStatus = value == "ON"
			case "rpl_semi_sync_source_clients":
				st.Clients = n
			case "rpl_semi_sync_source_wait_sessions":
				st.WaitSessions = n
			case "rpl_semi_sync_replica_status":
				st.ReplicaStatus = value == "ON"
			case "innodb_buffer_pool_load_status":
				st.LoadingBufferPool = isLoading(value)
			}
		})
}

// isLoading reads Innodb_buffer_pool_load_status. "Loading of buffer pool not started" means that no load will follow.
func isLoading(status string) bool {
	return strings.HasPrefix(status, "Loading buffer pool") || strings.HasPrefix(status, "Loaded ")
}

func gatherDumps(ctx context.Context, conn *sql.Conn, st *Status) error {
	d := Session{IsDumpThread: true}
	return resultset.Each(ctx, conn, `SELECT ID, USER, HOST FROM performance_schema.processlist
		WHERE COMMAND LIKE 'Binlog Dump%' ORDER BY USER, ID`,
		[]any{&d.ID, &d.User, &d.Host}, func() { st.DumpThreads = append(st.DumpThreads, d) })
}

// gatherAccounts also lists locked accounts without privileges. A member that checks whether it is admitted would
// treat a missing account as unlocked, be refused, and retry only after a second. The table may be locked; see
// IsLocked.
func (s *Server) gatherAccounts(ctx context.Context, conn *sql.Conn, st *Status) error {
	var a Account
	return resultset.Each(ctx, conn, `SELECT /*+ SET_VAR(lock_wait_timeout = 1) */ User, account_locked = 'Y', COALESCE(User_attributes->>'$.metadata.incarnation', '') FROM mysql.user
		WHERE LEFT(User, CHAR_LENGTH(?)) = ? AND (Repl_slave_priv = 'Y' OR account_locked = 'Y') ORDER BY User`,
		[]any{&a.Name, &a.Locked, &a.Incarnation}, func() {
			st.Accounts = append(st.Accounts, a)
		}, s.prefix, s.prefix)
}

// gatherChannel reads SHOW REPLICA STATUS by column name: its columns differ between series.
func gatherChannel(ctx context.Context, conn *sql.Conn, st *Status) error {
	rows, err := resultset.Named(ctx, conn, `SHOW REPLICA STATUS`)
	if err != nil {
		return err
	}
	for _, row := range rows {
		target := &st.Channel
		if row["Channel_Name"] == feedChannel {
			target = &st.Feed
		}
		if err := addWorkerError(ctx, conn, row); err != nil {
			return err
		}
		if *target, err = channel(row); err != nil {
			return err
		}
	}
	return nil
}

// addWorkerError replaces the coordinator's error, which has neither the table nor the cause, with that of the worker
// that failed first. The workers that wait for it report 3030.
func addWorkerError(ctx context.Context, conn *sql.Conn, row map[string]string) error {
	if row["Last_SQL_Error"] == "" {
		return nil
	}
	var number, message string
	return resultset.Each(ctx, conn, `SELECT LAST_ERROR_NUMBER, LAST_ERROR_MESSAGE
		FROM performance_schema.replication_applier_status_by_worker
		WHERE CHANNEL_NAME = ? AND LAST_ERROR_NUMBER NOT IN (0, 3030) ORDER BY LAST_ERROR_TIMESTAMP LIMIT 1`,
		[]any{&number, &message}, func() { row["Last_SQL_Errno"], row["Last_SQL_Error"] = number, message }, row["Channel_Name"])
}

// attempt matches the retry counter in an error message. It changes every second, which would update the cluster's
// status each time. The second form is that of early versions of MySQL 8.0.
var attempt = regexp.MustCompile(
	` ?This was attempt \d+/\d+,? with a delay of \d+ seconds between attempts\.| retry-time: \d+ +retries: \d+`)

func withoutAttempt(text string) string { return attempt.ReplaceAllString(text, "") }

func isFiltered(row map[string]string) bool {
	for name, value := range row {
		filters := strings.HasPrefix(name, "Replicate_Do_") || strings.HasPrefix(name, "Replicate_Ignore_") ||
			strings.HasPrefix(name, "Replicate_Wild_") || name == "Replicate_Rewrite_DB"
		if filters && value != "" {
			return true
		}
	}
	return false
}

func channel(row map[string]string) (Channel, error) {
	received, err := gtid.Parse(row["Retrieved_Gtid_Set"])
	if err != nil {
		return Channel{}, fmt.Errorf("parse received set: %w", err)
	}
	port, _ := strconv.Atoi(row["Source_Port"]) // 0 if it is not a number, which matches no desired port
	errno, _ := strconv.Atoi(row["Last_IO_Errno"])
	applierErrno, _ := strconv.Atoi(row["Last_SQL_Errno"])
	lag, err := strconv.ParseInt(row["Seconds_Behind_Source"], 10, 64)
	if err != nil {
		lag = -1
	}
	return Channel{
		Configured: row["Source_Host"] != "",
		SourceHost: row["Source_Host"], SourcePort: port,
		SourceUser: row["Source_User"], SourceUUID: row["Source_UUID"],
		Receiver: Receiver(row["Replica_IO_Running"]), Applier: row["Replica_SQL_Running"] == "Yes",
		Received: received, ReceiverErrno: errno, ReceiverError: withoutAttempt(row["Last_IO_Error"]),
		ApplierError: DescribeApplierError(applierErrno, row["Last_SQL_Error"]), LagSeconds: lag, Filtered: isFiltered(row),
		AnyHostName: row["Source_SSL_Verify_Server_Cert"] == "No",
		// The rest of the state depends on terminology_use_previous.
		WritingRelayLog: strings.HasPrefix(row["Replica_IO_State"], "Queueing "),
	}, nil
}

// BinlogFile returns the name of the current binlog file, or "" if there is no binlog.
func (s *Server) BinlogFile(ctx context.Context) (file string, err error) {
	ctx, cancel := context.WithTimeout(ctx, CallTimeout)
	defer cancel()
	var rest [4]sql.NullString
	into := []any{&file, &rest[0], &rest[1], &rest[2], &rest[3]}
	err = s.db.QueryRowContext(ctx, `SHOW BINARY LOG STATUS`).Scan(into...)
	if ErrorNumber(err) == erParse { // MySQL 8.0
		err = s.db.QueryRowContext(ctx, `SHOW MASTER STATUS`).Scan(into...)
	}
	if errors.Is(err, sql.ErrNoRows) {
		return "", nil
	}
	return file, classify("name the current binlog file", err)
}

// RestoreVariables resets the global variables that differ from want, and returns their names. It reads them with @@,
// because performance_schema checks the reader's privileges and so blocks while an account-management statement waits.
func (s *Server) RestoreVariables(ctx context.Context, want map[string]string) (changed []string, err error) {
	ctx, cancel := context.WithTimeout(ctx, CallTimeout)
	defer cancel()
	names := slices.Sorted(maps.Keys(want))
	now := make([]string, len(names))
	var into []any
	for n := range now {
		into = append(into, &now[n])
	}
	err = s.db.QueryRowContext(ctx, `SELECT @@GLOBAL.`+strings.Join(names, `, @@GLOBAL.`)).Scan(into...)
	for n, name := range names {
		if err == nil && now[n] != flag(want[name]) {
			changed = append(changed, name)
			_, err = s.db.ExecContext(ctx, `SET GLOBAL `+name+` = `+want[name])
		}
	}
	return changed, classify("restore variables", err)
}

// EnableRedoLog re-enables the redo log and reports whether it was disabled. Users disable it to load data faster, but
// a server that crashes in that state cannot restart, and it cannot be cloned.
func (s *Server) EnableRedoLog(ctx context.Context) (was bool, err error) {
	var enabled string
	err = s.readRow(ctx, `SELECT VARIABLE_VALUE FROM performance_schema.global_status WHERE VARIABLE_NAME = 'Innodb_redo_log_enabled'`,
		[]any{&enabled})
	if err != nil || enabled == "ON" {
		return false, classify("read the redo log state", err)
	}
	// The statement waits for running DDL.
	return true, s.lockBriefly(ctx, "enable the redo log", `ALTER INSTANCE ENABLE INNODB REDO_LOG`)
}

// flag returns a value as @@ reports it, with ON and OFF as numbers.
func flag(value string) string {
	switch value {
	case "ON":
		return "1"
	case "OFF":
		return "0"
	}
	return value
}

// StatusValue returns an SQL expression for the number in a global status variable. name must be a constant.
func StatusValue(name string) string {
	return `(SELECT CAST(VARIABLE_VALUE AS SIGNED) FROM performance_schema.global_status WHERE VARIABLE_NAME = '` + name + `')`
}
