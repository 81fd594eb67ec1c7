// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	mysqldriver "github.com/go-sql-driver/mysql"

	"github.com/keelson-dev/mysql-operator/internal/follow/importer/control"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/source"
)

const (
	// queryTimeout limits a statement that a server answers from memory.
	queryTimeout = 3 * time.Second
	// applyInterval is short, because nothing accepts writes while a cutover waits for the primary.
	applyInterval = 20 * time.Millisecond
)

// primary reads the instance that the operator has named last. Only pool and its users are safe for concurrent use.
type primary struct {
	instance task.Instance
	client   *source.Client
	login    source.Login
	db       atomic.Pointer[sql.DB]
}

func (p *primary) moveTo(ctx context.Context, cluster task.Cluster, r control.Request) (err error) {
	if p.client == nil {
		if p.client, err = source.New(cluster, r.ClusterUID); err != nil {
			return err
		}
	}
	login, err := p.client.Login(ctx, r.Primary, naming.AccountBackup)
	if err != nil || r.Primary == p.instance && login.Password == p.login.Password {
		return err
	}
	p.instance, p.login = r.Primary, login
	db, err := p.openAs(login.User, login.Password)
	if err != nil {
		return err
	}
	if old := p.db.Swap(db); old != nil {
		go old.Close() //nolint:errcheck // it waits for statements, which may hang on a failed node
	}
	return nil
}

func (p *primary) openAs(user, password string) (*sql.DB, error) {
	config := mysqldriver.NewConfig()
	config.Net, config.Addr, config.User, config.Passwd = "tcp", p.login.Address, user, password
	config.TLS, config.Timeout = p.login.TLS, queryTimeout
	return tables.OpenReader(config)
}

func (p *primary) pool() *sql.DB { return p.db.Load() }

func (p *primary) close() {
	if db := p.pool(); db != nil {
		_, _ = db.Close(), p.client.Close() // the process ends
	}
}

func executed(ctx context.Context, db tables.Querier) (gtid.Set, error) {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	row, err := tables.QueryRow(ctx, db, "SELECT @@GLOBAL.gtid_executed")
	if err != nil {
		return gtid.Set{}, fmt.Errorf("the primary does not answer: %w", err)
	}
	return gtid.Parse(row[0])
}

// awaitApplied returns what a server has executed once that includes a set.
func awaitApplied(ctx context.Context, db tables.Querier, want gtid.Set) (gtid.Set, error) {
	for {
		has, err := executed(ctx, db)
		if err == nil && has.Contains(want) {
			return has, nil
		}
		if !backoff.Sleep(ctx, applyInterval) {
			return has, errors.New("the primary has not applied the source's latest transactions")
		}
		if err != nil {
			return has, err
		}
	}
}
