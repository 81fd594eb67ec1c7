// SPDX-License-Identifier: Apache-2.0

package mysql

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/gtid"
)

const (
	// sourceRetry and heartbeat: a receiver notices a lost source within some seconds and is back within one.
	sourceRetry = 1
	heartbeat   = 1
	// retries is as good as for ever. 0 is not, by the source of MySQL before 9.7.2: a receiver stops then after the second attempt in a row.
	retries = 1_000_000_000
	// stopTimeout bounds STOP REPLICA, which waits for the event group being written or applied (M5).
	stopTimeout = 10 * time.Second
)

// Source is whom to follow, and as whom.
type Source struct {
	Host     string
	Port     int
	User     string
	Password string // empty: as stored
	// First tells that there is no channel yet. What only a first configuration may set is set then.
	First bool
	// CA, Cert and Key are files: the source's certificate is verified, and ours is shown.
	CA, Cert, Key string
}

// ConfigureSource points the receiver, which must be stopped, at a source. The applier keeps running: with both
// stopped the server purges what was received and not applied (A5d).
func (s *Server) ConfigureSource(ctx context.Context, src Source) error {
	var b strings.Builder
	fmt.Fprintf(&b, `CHANGE REPLICATION SOURCE TO SOURCE_HOST = %s, SOURCE_PORT = %d, SOURCE_USER = %s`,
		quote(src.Host), src.Port, quote(src.User))
	if src.Password != "" {
		fmt.Fprintf(&b, `, SOURCE_PASSWORD = %s`, quote(src.Password))
	}
	if src.First {
		b.WriteString(`, SOURCE_AUTO_POSITION = 1`) // refused while the applier runs; it stays from then on
	}
	fmt.Fprintf(&b, `, SOURCE_CONNECT_RETRY = %d, SOURCE_RETRY_COUNT = %d, SOURCE_HEARTBEAT_PERIOD = %d`,
		sourceRetry, retries, heartbeat)
	fmt.Fprintf(&b, `, SOURCE_SSL = 1, SOURCE_SSL_VERIFY_SERVER_CERT = 1, SOURCE_SSL_CA = %s, SOURCE_SSL_CERT = %s, SOURCE_SSL_KEY = %s`,
		quote(src.CA), quote(src.Cert), quote(src.Key))
	return s.exec(ctx, "configure source", b.String())
}

// StartReceiver starts the receiver.
func (s *Server) StartReceiver(ctx context.Context) error {
	return s.exec(ctx, "start receiver", `START REPLICA IO_THREAD`)
}

// StopReceiver stops the receiver and returns once it is off.
func (s *Server) StopReceiver(ctx context.Context) error {
	return s.stop(ctx, "stop receiver", `STOP REPLICA IO_THREAD`)
}

// ReceiverThread returns the number that the operating system knows the receiver's thread by, 0 when there is none, and whether it is
// connecting to its source, or about to.
func (s *Server) ReceiverThread(ctx context.Context) (thread int, connecting bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, CallTimeout)
	defer cancel()
	err = s.db.QueryRowContext(ctx, `SELECT COALESCE(MAX(THREAD_OS_ID), 0), COALESCE(MAX(PROCESSLIST_STATE LIKE '%connect%'), 0)
		FROM performance_schema.threads WHERE NAME = 'thread/sql/replica_io'`).Scan(&thread, &connecting)
	return thread, connecting, classify("find the receiver's thread", err)
}

// StartApplier starts the applier.
func (s *Server) StartApplier(ctx context.Context) error {
	return s.exec(ctx, "start applier", `START REPLICA SQL_THREAD`)
}

// StopApplier stops the applier and returns once it is off.
func (s *Server) StopApplier(ctx context.Context) error {
	if err := s.abandonHalf(ctx); err != nil {
		return err
	}
	return s.stop(ctx, "stop applier", `STOP REPLICA SQL_THREAD`)
}

// abandonHalf ends an applier that has begun a transaction of which the rest does not come, because the source died or hung up in the
// middle of it. Told to stop, or when the server is, it would wait for the rest for a minute (SLAVE_WAIT_GROUP_DONE in the server's
// source); killed it does not. It must have ended before it is told: from then on it waits all the same.
func (s *Server) abandonHalf(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, stopTimeout)
	defer cancel()
	for {
		var coordinator uint64
		err := s.db.QueryRowContext(ctx, `SELECT COALESCE(MAX(t.PROCESSLIST_ID), 0)
			FROM performance_schema.replication_connection_status r
			JOIN performance_schema.replication_applier_status_by_coordinator a USING (CHANNEL_NAME)
			JOIN performance_schema.threads t ON t.THREAD_ID = a.THREAD_ID
			WHERE r.SERVICE_STATE <> 'ON' AND a.PROCESSING_TRANSACTION <> ''
				AND NOT GTID_SUBSET(a.PROCESSING_TRANSACTION, r.RECEIVED_TRANSACTION_SET)`).Scan(&coordinator)
		if err == nil && coordinator != 0 {
			err = s.kill(ctx, coordinator)
		}
		if err != nil || coordinator == 0 {
			return classify("abandon half a transaction", err)
		}
		if _, err := s.db.ExecContext(ctx, `DO SLEEP(0.01)`); err != nil { // it ends in a moment; the server waits, since nothing here has a clock
			return classify("abandon half a transaction", err)
		}
	}
}

func (s *Server) stop(ctx context.Context, verb, statement string) error {
	ctx, cancel := context.WithTimeout(ctx, stopTimeout)
	defer cancel()
	_, err := s.db.ExecContext(ctx, statement)
	return classify(verb, err)
}

// failing is how mysqld names the transaction at which a worker of its applier stopped.
var failing = regexp.MustCompile(`transaction '([^']+)'`)

// FailedTransactions returns the transactions that could not be applied. The error of the channel may name another: the worker behind stops as well (3030).
func (s *Server) FailedTransactions(ctx context.Context) (failed gtid.Set, err error) {
	ctx, cancel := context.WithTimeout(ctx, CallTimeout)
	defer cancel()
	//nolint:sqlclosecheck // each closes them
	rows, err := s.db.QueryContext(ctx, `SELECT LAST_ERROR_MESSAGE FROM performance_schema.replication_applier_status_by_worker
		WHERE LAST_ERROR_NUMBER NOT IN (0, 3030)`)
	err = each(rows, err, func() error {
		var message string
		if err := rows.Scan(&message); err != nil {
			return err
		}
		if found := failing.FindStringSubmatch(message); found != nil {
			if one, err := gtid.Parse(found[1]); err == nil {
				failed = failed.Union(one)
			}
		}
		return nil
	})
	return failed, classify("look for what cannot be applied", err)
}

// ResetReplica removes the channel with its relay logs: only for a server that has applied all it received.
func (s *Server) ResetReplica(ctx context.Context) error {
	return s.exec(ctx, "reset replica", `RESET REPLICA ALL`)
}

// SetAcknowledging switches the replica side of semi-sync; it takes effect when the receiver is started.
func (s *Server) SetAcknowledging(ctx context.Context, on bool) error {
	return s.exec(ctx, "set acknowledging", `SET GLOBAL rpl_semi_sync_replica_enabled = ?`, on)
}

// WaitForAcks makes every commit wait for that many acknowledgements; 0 switches waiting off, which releases
// commits that wait now.
func (s *Server) WaitForAcks(ctx context.Context, count int) error {
	if count == 0 {
		return s.exec(ctx, "switch waiting off", `SET GLOBAL rpl_semi_sync_source_enabled = 0`)
	}
	// The count first: enabled with the old, smaller count, a commit in between would be released too early.
	if err := s.exec(ctx, "set ack count", `SET GLOBAL rpl_semi_sync_source_wait_for_replica_count = ?`, count); err != nil {
		return err
	}
	return s.exec(ctx, "switch waiting on", `SET GLOBAL rpl_semi_sync_source_enabled = 1`)
}

// CommitNoOp commits a transaction that changes nothing, and returns once it is acknowledged: it has no deadline of its own,
// since a session that waits for an acknowledgement goes on waiting when its client has gone.
func (s *Server) CommitNoOp(ctx context.Context) error {
	_, err := s.db.ExecContext(ctx, `FLUSH OPTIMIZER_COSTS`)
	return classify("commit a transaction that changes nothing", err)
}
