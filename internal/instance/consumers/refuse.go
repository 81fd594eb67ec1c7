// SPDX-License-Identifier: Apache-2.0

package consumers

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/protocol"
	"github.com/keelson-dev/mysql-operator/internal/mysql/relay"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
)

const (
	// errorDump is MySQL's error for a dump that cannot continue, on which a replica stops and shows the message.
	errorDump = 1236
	// commitTimeout is how long a transaction that a consumer has read elsewhere may take to be committed here.
	commitTimeout = 2 * time.Second
)

func refusal(format string, args ...any) error {
	return protocol.ServerError{Number: errorDump, State: "HY000", Message: fmt.Sprintf(format, args...)}
}

// refuseSemiSync keeps mysqld from counting the client as a replica that acknowledges.
func refuseSemiSync(d relay.Dump) error {
	asks, err := d.Select("COALESCE(CAST(@rpl_semi_sync_replica AS BINARY), 0x30) <> 0x30 OR COALESCE(CAST(@rpl_semi_sync_slave AS BINARY), 0x30) <> 0x30")
	if err == nil && asks != "0" {
		return refusal("Only the cluster's instances may acknowledge commits; set rpl_semi_sync_replica_enabled=OFF on this client")
	}
	return err
}

// refuseDiscarded does for all servers of the history what mysqld does only for its own UUID.
func (p *primary) refuseDiscarded(ctx context.Context, d relay.Dump, held gtid.Set) error {
	if held.IsEmpty() {
		return nil
	}
	own, err := d.Select("COALESCE(@replica_uuid, @slave_uuid, '')")
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, commitTimeout)
	defer cancel()
	for {
		if err := p.refresh(ctx, binlog.GTID{}); err != nil {
			return err
		} else if executed := p.executed.Load(); executed == nil {
			return errNotPrimary
		} else if extra := discarded(held, executed.Set(), own); extra.IsEmpty() {
			return nil
		} else if !backoff.Sleep(ctx, lastInterval) {
			return refusal("This client has transactions that the cluster does not have, probably because a failover discarded them; "+
				"take a new snapshot, or undo them: %.300s", extra)
		}
	}
}

// discarded takes the UUID of a client that is a replica. That may have its own transactions, and those of other
// sources.
func discarded(held, executed gtid.Set, replica string) gtid.Set {
	if replica == "" {
		return held.Subtract(executed)
	}
	held = held.Without(replica)
	known := map[string]bool{}
	for interval := range executed.Intervals() {
		known[interval.UUID] = true
	}
	return gtid.FromIntervals(slices.DeleteFunc(slices.Collect(held.Subtract(executed).Intervals()), func(i gtid.Interval) bool { return !known[i.UUID] }))
}
