// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"context"
	"fmt"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/follow/importer/control"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
	"github.com/keelson-dev/mysql-operator/internal/task/source"
)

const (
	// queryTimeout limits a statement that a server answers from memory.
	queryTimeout = 3 * time.Second
	// applyInterval is short, because nothing accepts writes while a cutover waits for the primary.
	applyInterval = 20 * time.Millisecond
)

// trackPrimary creates the client at the first request, because the task lacks the cluster's UID.
func (a *Agent) trackPrimary(ctx context.Context, r control.Request) error {
	if a.primary.Client == nil {
		client, err := source.New(*a.Task.Cluster, r.ClusterUID)
		if err != nil {
			return err
		}
		a.primary = source.Tracker{Client: client, Open: tables.OpenReader}
	}
	return a.primary.MoveTo(ctx, r.Primary, 0) // the request has no epoch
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
