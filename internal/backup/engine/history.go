// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"fmt"

	"github.com/keelson-dev/mysql-operator/internal/backup/history"
	"github.com/keelson-dev/mysql-operator/internal/backup/history/listing"
)

// ListChanges searches the archive that the task writes. It only reads, so it can run beside the archiver.
func (r Runner) ListChanges(ctx context.Context, query listing.Query) (listing.Listing, error) {
	if query.Point != nil {
		return r.versionAt(ctx, *query.Point)
	}
	copies, err := r.open(ctx)
	if err != nil {
		return listing.Listing{}, err
	}
	h, err := copies[0].History(ctx, r.Task.Timeline)
	if err != nil {
		return listing.Listing{}, fmt.Errorf("read the binlog archive: %w", err)
	}
	search := history.Search{Query: query}
	if c := r.Task.Cluster; c != nil {
		search.IgnoreCase = c.Settings["lower_case_table_names"] == "1"
	}
	return search.List(ctx, copies[0], h)
}
