// SPDX-License-Identifier: Apache-2.0

package undo

import (
	"context"
	"database/sql"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/source"
)

const (
	dialTimeout = 5 * time.Second
	// roleInterval is how often the instances are asked for the primary, and lagInterval for their lag.
	roleInterval = 5 * time.Second
	lagInterval  = 500 * time.Millisecond
	lagTimeout   = 2 * time.Second
)

// Cluster reaches the instances of a MySQLCluster.
type Cluster struct {
	Client    *source.Client
	Instances []task.Instance
	// PasswordFile holds the password of naming.AccountLoader.
	PasswordFile string
}

// Connect implements Restore.Connect. Only the writes use naming.AccountLoader; the rest is read with the backup
// account.
func (c Cluster) Connect(ctx context.Context) (*Primary, error) {
	primary, err := c.Client.OpenPrimary(ctx)
	if err != nil {
		return nil, err
	}
	loader, err := c.openLoader(ctx, primary.Instance)
	if err != nil {
		return nil, err
	}
	pools := map[string]*sql.DB{}
	closeAll := func() {
		_ = loader.Close() // every result is known
		for _, db := range pools {
			_ = db.Close()
		}
	}
	for _, instance := range c.Instances {
		db, err := c.Client.DB(ctx, instance, naming.AccountBackup)
		if err != nil {
			closeAll()
			return nil, err
		}
		pools[instance.Name] = db
	}
	brake := &throttle{}
	return &Primary{
		Target: loader, Name: primary.Instance.Name, Throttle: brake.wait, Close: closeAll,
		Recoveries: func(ctx context.Context) map[string]string { return recoveries(ctx, pools) },
		UsedBytes:  func(ctx context.Context) (int64, error) { return usedBytes(ctx, pools[primary.Instance.Name]) },
		Watch: func(ctx context.Context) error {
			for name, db := range pools {
				if name != primary.Instance.Name {
					go brake.follow(ctx, name, db)
				}
			}
			return c.awaitReplacement(ctx, primary.Instance)
		},
	}, nil
}

func (c Cluster) openLoader(ctx context.Context, instance task.Instance) (tables.Target, error) {
	password, err := os.ReadFile(c.PasswordFile)
	if err != nil {
		return tables.Target{}, task.Permanent(fmt.Errorf("read the password of %s: %w", naming.AccountLoader, err))
	}
	config := c.Client.Config(ctx, instance, naming.AccountLoader, strings.TrimSpace(string(password)))
	config.Timeout = dialTimeout
	return tables.OpenTarget(config)
}

func usedBytes(ctx context.Context, db *sql.DB) (used int64, err error) {
	ctx, cancel := context.WithTimeout(ctx, tables.StallTimeout)
	defer cancel()
	if err := db.QueryRowContext(ctx, "SELECT SUM(FILE_SIZE) FROM information_schema.INNODB_TABLESPACES").Scan(&used); err != nil {
		return 0, fmt.Errorf("read the size of the cluster's data: %w", err)
	}
	return used, nil
}

// awaitReplacement ignores a failed survey: restarting a large table for one slow answer would cost more than waiting.
func (c Cluster) awaitReplacement(ctx context.Context, instance task.Instance) error {
	for backoff.Sleep(ctx, roleInterval) {
		if now, err := c.Client.OpenPrimary(ctx); err == nil && now.Instance.Name != instance.Name {
			return fmt.Errorf("%w: %s has replaced %s", source.ErrReplaced, now.Instance.Name, instance.Name)
		}
	}
	return nil
}
