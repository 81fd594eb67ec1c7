// SPDX-License-Identifier: Apache-2.0

package catchup

import (
	"context"
	"database/sql"
	"fmt"
	"strings"

	"github.com/go-logr/logr"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/resultset"
)

// blockersQuery lists the sessions that hold a metadata lock or a row lock for which a worker waits. Sessions that are
// queued behind the worker hold none, and are not listed.
const blockersQuery = `WITH workers AS (SELECT THREAD_ID FROM performance_schema.replication_applier_status_by_worker WHERE CHANNEL_NAME = '')
	SELECT PROCESSLIST_ID, PROCESSLIST_USER, COALESCE(PROCESSLIST_HOST, '') FROM performance_schema.threads JOIN (
		SELECT held.OWNER_THREAD_ID AS THREAD_ID FROM workers
			JOIN performance_schema.metadata_locks wanted ON wanted.OWNER_THREAD_ID = workers.THREAD_ID AND wanted.LOCK_STATUS = 'PENDING'
			JOIN performance_schema.metadata_locks held ON held.LOCK_STATUS = 'GRANTED' AND held.OBJECT_TYPE = wanted.OBJECT_TYPE
				AND held.OBJECT_SCHEMA <=> wanted.OBJECT_SCHEMA AND held.OBJECT_NAME <=> wanted.OBJECT_NAME
				AND (wanted.LOCK_TYPE NOT IN ('SHARED_READ', 'SHARED_WRITE') OR held.LOCK_TYPE NOT IN ('SHARED', 'SHARED_HIGH_PRIO', 'SHARED_READ', 'SHARED_WRITE'))
		UNION SELECT BLOCKING_THREAD_ID FROM workers JOIN performance_schema.data_lock_waits ON REQUESTING_THREAD_ID = workers.THREAD_ID
	) holders USING (THREAD_ID)
	WHERE NAME = 'thread/sql/one_connection' AND PROCESSLIST_USER IS NOT NULL`

type session struct {
	id         uint64
	user, host string
}

// listBlockers returns the client sessions that the applier waits for. The operator's backups and clones are not among
// them: their lease ends when the instance is promoted.
func listBlockers(ctx context.Context, db resultset.Querier) (clients []session, err error) {
	var s session
	err = resultset.Each(ctx, db, blockersQuery, []any{&s.id, &s.user, &s.host}, func() {
		if !strings.HasPrefix(s.user, naming.AccountPrefix) {
			clients = append(clients, s)
		}
	})
	if err != nil {
		return nil, fmt.Errorf("list the sessions that block the applier: %w", err)
	}
	return clients, nil
}

// unblocker carries out the operator's orders in the background, so that a failover never waits for this mysqld.
type unblocker struct {
	wire.UnimplementedApplierServer
	ordered chan struct{}
}

// Unblock implements wire.ApplierServer.
func (u *unblocker) Unblock(context.Context, *wire.UnblockOrder) (*wire.UnblockReply, error) {
	select {
	case u.ordered <- struct{}{}:
	default:
	}
	return &wire.UnblockReply{}, nil
}

// run does not retry, because the operator repeats the order for as long as the applier is blocked.
func (u *unblocker) run(ctx context.Context, db func() *sql.DB, log logr.Logger) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-u.ordered:
		}
		if pool := db(); pool != nil {
			if err := killBlockers(ctx, pool, log); err != nil && ctx.Err() == nil {
				log.Error(err, "Failed to unblock the applier")
			}
		}
	}
}

func killBlockers(ctx context.Context, db *sql.DB, log logr.Logger) error {
	ctx, cancel := context.WithTimeout(ctx, sampleTimeout)
	defer cancel()
	blockers, err := listBlockers(ctx, db)
	if err != nil {
		return err
	}
	for _, s := range blockers {
		if err := mysql.Kill(ctx, db, s.id); err != nil {
			return fmt.Errorf("kill session %d: %w", s.id, err)
		}
		log.Info("Killed a session whose lock delayed the change of the primary", "account", s.user, "host", s.host)
	}
	return nil
}
